// A replay is a copy of a message that the network holds back, and delivers much later.
import { expect, test } from "vitest";
import { noFaults } from "../../../../impl/runtime/simulator/faults.ts";
import { recordRun, tallySimulation } from "./tally-simulation.ts";

const SEEDS = [0, 1, 2, 3, 4, 5];

/** Lists the repeated deliveries of a run, with the time since the first and since a restart. */
const listRepeats = (seed: number, replayProbability: number, crashes = 0) => {
  const { workload, ...simulation } = tallySimulation();
  const { outcome, steps } = recordRun(
    {
      ...simulation,
      workload: { ...workload, think: 500 },
      faults: { ...noFaults, crashes },
      replayProbability,
    },
    { seed },
  );
  expect(outcome.failure).toBeUndefined();
  // A copy shares its original's envelope, and so its message.
  const firstMs = new Map<unknown, number>();
  const restartMs = new Map<string, number>();
  return steps.flatMap(({ action, args, at }) => {
    if (action === "restart") restartMs.set(args.node, at);
    if (action === "duplicate" && !firstMs.has(args.message)) firstMs.set(args.message, at);
    if (action !== "deliver") return [];
    const ageMs = at - (firstMs.get(args.message) ?? at);
    return ageMs > 0 ? { ageMs, sinceRestartMs: at - (restartMs.get(args.to) ?? -Infinity) } : [];
  });
};

test("a message is replayed after milliseconds or after seconds, although the latency is 1 ms", () => {
  const ages = SEEDS.flatMap((seed) => listRepeats(seed, 1)).map(({ ageMs }) => ageMs);
  expect(Math.min(...ages)).toBeLessThan(100);
  expect(Math.max(...ages)).toBeGreaterThan(1_600);
});

test("some messages are replayed as soon as their receiver restarts", () => {
  const repeats = SEEDS.flatMap((seed) => listRepeats(seed, 1, 10));
  expect(repeats.filter(({ sinceRestartMs }) => sinceRestartMs === 1).length).toBeGreaterThan(2);
});

test("nothing is replayed if the probability is 0", () => {
  expect(SEEDS.flatMap((seed) => listRepeats(seed, 0))).toEqual([]);
});
