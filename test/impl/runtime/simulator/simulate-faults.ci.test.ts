// Checks that the simulator really injects each kind of fault, and that each has its effect. In the
// sample protocol `tally`, primary p numbers each request, and replies once it and backup b have
// the number on disk.
import { describe, expect, test } from "vitest";
import { simulate } from "../../../../impl/runtime/simulator/simulate.ts";
import type { FaultKind } from "../../../../impl/runtime/simulator/simulation.ts";
import { recordRun, tallySimulation } from "./tally-simulation.ts";

const seeds = (count: number) => Array.from({ length: count }, (_, seed) => seed);

const NO_FAULTS = {
  loss: 0,
  duplication: 0,
  delay: 0,
  latency: 1,
  crashes: 0,
  pauses: 0,
  partitions: 0,
  fullDisks: 0,
  crashesOnAppend: 0,
  syncErrors: 0,
  skew: 1,
};

describe("fault statistics", () => {
  const crowded = {
    ...tallySimulation(),
    workload: { ...tallySimulation().workload, clients: 8 },
    faults: { latency: 100 },
  };

  test("every kind of fault occurs, and is counted", () => {
    const total: Partial<Record<FaultKind, number>> = {};
    const steps: Record<string, number> = {};
    const hasEveryKind = () => Object.values(total).every((count) => count > 0);
    for (const seed of seeds(150)) {
      if (seed >= 10 && hasEveryKind()) break;
      const { statistics, failure } = simulate({ ...crowded, replayProbability: 0.1 }, { seed });
      expect(failure).toBeUndefined();
      for (const [kind, count] of Object.entries(statistics.faults) as [FaultKind, number][])
        total[kind] = (total[kind] ?? 0) + count;
      for (const [kind, count] of Object.entries(statistics.steps))
        steps[kind] = (steps[kind] ?? 0) + count;
      expect(statistics.events).toBe(Object.values(statistics.steps).reduce((a, b) => a + b));
    }

    // No kind is missing, and the fault counts agree with the steps that were taken.
    expect(Object.entries(total).filter(([, count]) => count === 0)).toEqual([]);
    expect(steps.crash).toBe(total.crash);
    expect(steps.duplicate).toBe((total.duplication ?? 0) + (total.replay ?? 0));
    expect(steps.lose).toBeGreaterThan((total.loss ?? 0) + (total.partition ?? 0));
  });

  test("no fault occurs if no rate is set", () => {
    for (const seed of seeds(10)) {
      const { faults } = simulate({ ...crowded, faults: NO_FAULTS }, { seed }).statistics;
      expect(Object.entries(faults).filter(([, count]) => count > 0)).toEqual([]);
    }
  });

  test.each<[FaultKind, object]>([
    ["loss", { loss: 0.5 }],
    ["duplication", { duplication: 0.5 }],
    ["delay", { delay: 0.5 }],
    ["reordering", { latency: 100, duplication: 0.3 }],
    ["partition", { partitions: 5 }],
    ["pause", { pauses: 5 }],
    ["crash", { crashes: 5 }],
    ["crashBeforeSync", { crashesOnAppend: 0.3 }],
    ["tornTail", { crashesOnAppend: 0.3, latency: 100 }],
    ["syncError", { syncErrors: 0.3 }],
    ["fullDisk", { fullDisks: 5 }],
    ["skew", { skew: 3 }],
  ])("%s occurs when its rate is set", (kind, rate) => {
    const simulation = { ...crowded, faults: { ...NO_FAULTS, ...rate } };
    let count = 0;
    for (let seed = 0; seed < 40 && count <= 5; seed++)
      count += simulate(simulation, { seed }).statistics.faults[kind];
    expect(count).toBeGreaterThan(5);
  });
});

describe("effects of faults", () => {
  /** The steps of 10 runs with only these faults. A step's `at` is its time in milliseconds. */
  const stepsWith = (faults: object) =>
    seeds(10).flatMap(
      (seed) =>
        recordRun({ ...tallySimulation(), faults: { ...NO_FAULTS, ...faults } }, { seed }).steps,
    );
  /** The longest time for which a node has unsynced records. */
  const longestWrite = (steps: ReturnType<typeof stepsWith>) => {
    let longest = 0;
    const unsyncedSince = new Map<string, number>();
    for (const { at, before, after } of steps) {
      for (const node of ["p", "b"]) {
        const { lsn, pending } = after.nodes[node].disk;
        const hasSynced = lsn > before.nodes[node].disk.lsn;
        const start = unsyncedSince.get(node);
        if (start !== undefined && hasSynced) longest = Math.max(longest, at - start);
        if (pending.length === 0 || hasSynced) unsyncedSince.delete(node);
        if (pending.length > 0 && !unsyncedSince.has(node)) unsyncedSince.set(node, at);
      }
    }
    return longest;
  };

  test("a write takes between 1 ms and the latency, and longer on a full disk", () => {
    expect(longestWrite(stepsWith({}))).toBe(1);
    expect(longestWrite(stepsWith({ latency: 10 }))).toBeGreaterThan(5);
    expect(longestWrite(stepsWith({ latency: 10 }))).toBeLessThanOrEqual(10);
    expect(longestWrite(stepsWith({ fullDisks: 5 }))).toBeGreaterThan(500);
  });

  test("clock skew makes timers fire early or late", () => {
    /** The shortest and longest actual delays of a timer that is set for 100 to 200 ms. */
    const waits = (faults: object) => {
      const found: number[] = [];
      let setAt = 0;
      for (const { at, effects, action } of stepsWith({ loss: 0.5, ...faults })) {
        if (action === "timer") found.push(at - setAt);
        if (effects.some(({ kind }) => kind === "setTimer")) setAt = at;
      }
      return [Math.min(...found), Math.max(...found)];
    };
    const [shortest, longest] = waits({});
    expect(shortest).toBeGreaterThanOrEqual(100);
    expect(longest).toBeLessThanOrEqual(200);
    const [squeezed, stretched] = waits({ skew: 4 });
    expect(squeezed).toBeLessThan(90);
    expect(stretched).toBeGreaterThan(400);
  });

  test("pauses and delays postpone the delivery of messages", () => {
    /** The longest time between sending and delivering a message. */
    const longestDeliveryMs = (faults: object) => {
      const sent = new Map<object, number>();
      let maxMs = 0;
      for (const { at, action, args, after } of stepsWith(faults)) {
        if (action === "deliver") maxMs = Math.max(maxMs, at - (sent.get(args.message) ?? at));
        for (const { message } of after.network) if (!sent.has(message)) sent.set(message, at);
      }
      return maxMs;
    };
    expect(longestDeliveryMs({})).toBe(1);
    expect(longestDeliveryMs({ pauses: 5 })).toBeGreaterThan(300);
    expect(longestDeliveryMs({ delay: 0.3, latency: 2 })).toBeGreaterThan(20);
  });
});
