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
import { type Lifetime, recordLifetimes, replayOnEngine, type Wire } from "./node-lifetimes.ts";

const { timers, fireTimer } = await vi.hoisted(async () =>
  (await import("./manual-timers.ts")).createManualTimers(),
);
vi.mock("../../../impl/runtime/server/timers.ts", () => ({ createTimers: timers }));

const seeds = (count: number) => Array.from({ length: count }, (_, seed) => seed);

/** Compares each lifetime in both hosts, and counts the inputs by kind. */
const expectSameSteps = async <P extends Protocol>(
  lifetimes: readonly Lifetime<P>[],
  host: Pick<Simulation<P>, "core" | "nodes">,
  wire: Wire<P>,
  reported: Map<string, number>,
): Promise<void> => {
  for (const lifetime of lifetimes) {
    const steps = await replayOnEngine(host, wire, lifetime, fireTimer);
    expect(steps).toEqual(lifetime.steps);
    for (const { input } of steps)
      reported.set(input?.kind ?? "boot", (reported.get(input?.kind ?? "boot") ?? 0) + 1);
  }
};

describe("the server engine and the simulator produce the same effects in the same order", () => {
  test("for the quorum store", async () => {
    const reported = new Map<string, number>();
    for (const seed of seeds(24)) {
      const simulation = () => ({ ...createStoreWorkload(seed), core: createStoreCore() });
      await expectSameSteps(recordLifetimes(simulation(), seed), simulation(), storeWire, reported);
    }
    expect([...reported.keys()].sort()).toEqual(["boot", "durable", "message", "request", "timer"]);
    for (const count of reported.values()) expect(count).toBeGreaterThan(50);
  });

  test("for two-phase commit", async () => {
    const reported = new Map<string, number>();
    for (const seed of seeds(24)) {
      const simulation = () => ({ ...createCommitWorkload(seed), core: createCommitCore() });
      await expectSameSteps(
        recordLifetimes(simulation(), seed),
        simulation(),
        commitWire,
        reported,
      );
    }
    expect([...reported.keys()].sort()).toEqual(["boot", "durable", "message", "request", "timer"]);
    for (const count of reported.values()) expect(count).toBeGreaterThan(50);
  });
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
