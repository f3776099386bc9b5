// Commit wait, led along every step of its spec: the timestamps are the same, and a wait is over exactly when the spec may commit.
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { buildStateGraph, planTours } from "../../../checker/conform/tours/tours.ts";
import { uncertainClock } from "../../../impl/clocks/uncertain-clock.ts";
import { type Id, instance, type Read } from "../../../specs/language/index.ts";
import { commitWait } from "../../../specs/transactions/commit-wait.ts";
import { isLarge } from "../../large.ts";

/** Milliseconds. A clock adds one to a timestamp that it has given before, which stays within the tick. */
const TICK = 1_000;
const target = instance(commitWait, {
  transactions: 2,
  nodes: 2,
  uncertainty: 1,
  error: 1,
  time: isLarge ? 7 : 3,
});
const graph = buildStateGraph(target, 10_000);
const states = graph.states as unknown as Read<typeof target.spec.state>[];
const every = () => true;

const tour = async (clockOf: typeof uncertainClock): Promise<void> => {
  for (const { initial, edges } of planTours(graph, every, every)) {
    let time = 0;
    const sleepers = new Map<() => void, number>();
    const sleep = (milliseconds: number) =>
      new Promise<void>((wake) => sleepers.set(wake, time + milliseconds));
    const clockAt = (n: Id<"node">) =>
      clockOf({ uncertainty: TICK, now: () => time + states[initial].node[n].ahead * TICK, sleep });
    const clocks = new Map(target.spec.state.node.keys.values.map((n) => [n, clockAt(n)]));
    const mayCommit = new Set<Id<"t">>();

    for (const { action, args, to } of edges) {
      const { t, n } = args as { t: Id<"t">; n: Id<"node"> };
      if (action === "begin") {
        const clock = clocks.get(n)!;
        const timestamp = clock.timestamp();
        expect(Math.floor(timestamp / TICK), "the timestamp").toBe(states[to].txn[t].timestamp);
        void clock.passed(timestamp).then(() => mayCommit.add(t));
      } else if (action === "commit") mayCommit.delete(t);
      else time += TICK;
      for (const [wake, due] of sleepers) if (due <= time && sleepers.delete(wake)) wake();
      await setImmediate();
      const enabled = graph.out[to]
        .filter((edge) => edge.action === "commit")
        .map((edge) => edge.args.t);
      expect(mayCommit, "who may commit").toEqual(new Set(enabled));
    }
  }
};

test("takes every step of the spec", () => tour(uncertainClock));

test("leaves the spec: the wait ends at the timestamp, not after it", async () => {
  const hasty: typeof uncertainClock = (options) => {
    const clock = uncertainClock(options);
    return { ...clock, passed: (timestamp) => clock.passed(timestamp - 1) };
  };
  await expect(tour(hasty)).rejects.toThrow("who may commit");
});

test("leaves the spec: the timestamp is what the clock shows", async () => {
  await expect(
    tour((options) => ({ ...uncertainClock(options), timestamp: options.now! })),
  ).rejects.toThrow("the timestamp");
});
