// Replays a core's inputs from the simulator in the engine of the TCP server. Each step must have
// the same effects, messages and replies. A core is a node's logic without I/O: it turns an input
// into a new state and effects, such as sending a message. A lifetime is a node's steps from a boot
// to the next crash.
import { describe, expect, test, vi } from "vitest";
import * as commitWire from "../../../impl/commit/two-phase-commit/schema.ts";
import * as storeWire from "../../../impl/replication/quorum-store/validation.ts";
import type { Protocol } from "../../../impl/runtime/core.ts";
import type { Simulation } from "../../../impl/runtime/simulator/simulation.ts";
import { createCommitCore } from "../commit/two-phase-commit/test-site.ts";
import { createCommitWorkload } from "../commit/two-phase-commit/workloads.ts";
import { withRules } from "../replication/quorum-store/bugs.ts";
import { createStoreCore } from "../replication/quorum-store/test-node.ts";
import { createStoreWorkload } from "../replication/quorum-store/workloads.ts";
import { recordLifetimes, replayOnEngine, type Wire } from "./node-lifetimes.ts";

const { timers, fireTimer } = await vi.hoisted(async () =>
  (await import("./manual-timers.ts")).createManualTimers(),
);
vi.mock("../../../impl/runtime/server/timers.ts", () => ({ createTimers: timers }));

const INPUT_KINDS = ["boot", "durable", "message", "request", "timer"];
const MIN_INPUTS_PER_KIND = 50;
const MAX_RUNS = 24;

/** Compares the lifetimes of random runs in both hosts, until each kind of input has been frequent. */
const expectSameSteps = async <P extends Protocol>(
  createSimulation: (seed: number) => Simulation<P>,
  wire: Wire<P>,
): Promise<void> => {
  const kinds: string[] = [];
  const listRareKinds = () =>
    INPUT_KINDS.filter((kind) => kinds.filter((one) => one === kind).length <= MIN_INPUTS_PER_KIND);
  for (let seed = 0; seed < MAX_RUNS && listRareKinds().length > 0; seed++) {
    const host = createSimulation(seed);
    for (const lifetime of recordLifetimes(createSimulation(seed), seed)) {
      const steps = await replayOnEngine(host, wire, lifetime, fireTimer);
      expect(steps).toEqual(lifetime.steps);
      for (const { input } of steps) kinds.push(input?.kind ?? "boot");
    }
  }
  expect(listRareKinds()).toEqual([]);
};

describe("the server engine and the simulator produce the same effects in the same order", () => {
  test("for the quorum store", () =>
    expectSameSteps(
      (seed) => ({ ...createStoreWorkload(seed), core: createStoreCore() }),
      storeWire,
    ));

  test("for two-phase commit", () =>
    expectSameSteps(
      (seed) => ({ ...createCommitWorkload(seed), core: createCommitCore() }),
      commitWire,
    ));
});

test("the comparison detects a different core and a missing input", async () => {
  const simulation = (rules = {}) => ({
    ...createStoreWorkload(0),
    core: createStoreCore(withRules(rules)),
  });
  const [lifetime] = recordLifetimes(simulation(), 0);
  const steps = await replayOnEngine(
    simulation({ acknowledgeAfter: () => 0 }),
    storeWire,
    lifetime,
    fireTimer,
  );
  expect(steps).not.toEqual(lifetime.steps);

  // Without one message, the steps that remain must differ from the recorded ones too.
  const missing = lifetime.steps.findIndex(
    ({ input, effects }) =>
      input?.kind === "message" && effects.some(({ kind }) => kind === "append"),
  );
  expect(missing).toBeGreaterThan(0);
  const shortened = {
    ...lifetime,
    steps: lifetime.steps.slice(0, missing + 2).toSpliced(missing, 1),
  };
  const replayed = await replayOnEngine(simulation(), storeWire, shortened, fireTimer);
  expect(replayed).toHaveLength(shortened.steps.length);
  expect(replayed.slice(0, missing)).toEqual(shortened.steps.slice(0, missing));
  expect(replayed[missing]).not.toEqual(shortened.steps[missing]);
});
