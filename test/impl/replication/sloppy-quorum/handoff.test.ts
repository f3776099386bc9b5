import { expect, test } from "vitest";
import { sloppyQuorum } from "../../../../impl/replication/sloppy-quorum/sloppy-quorum.ts";
import { timedCluster } from "../../kit/timed-cluster.ts";

const HINTS = 600;

/** Gives node a hints for node c, and starts a round of the handoff. */
const startHandoff = () => {
  const cluster = timedCluster(sloppyQuorum, ["a", "b", "c"]);
  for (let i = 0; i < HINTS; i++) {
    const copy = { value: "v", time: 1, by: `${i}` };
    cluster.disks.a.push({ type: "Hinted", replica: "c", key: `k${i}`, copy });
  }
  cluster.start("a");
  cluster.fire("a", { type: "handoff" });
  const countCopies = () => Object.keys(cluster.stateOf("c")?.copies ?? {}).length;
  return { ...cluster, countCopies };
};

test("one round hands off all hints, with at most 100 in flight", () => {
  const { network, settle, stateOf, countCopies } = startHandoff();
  let maxInFlight = 0;
  settle(() => {
    maxInFlight = Math.max(maxInFlight, network.length + 1);
    return true;
  });
  expect([countCopies(), maxInFlight, stateOf("a")?.hints.c]).toEqual([HINTS, 100, {}]);
});

test("a lost hint holds up no other, and is sent again in the next round", () => {
  const { network, settle, fire, countCopies } = startHandoff();
  network.shift();
  settle();
  expect(countCopies()).toBe(HINTS - 1);
  fire("a", { type: "handoff" });
  settle();
  expect(countCopies()).toBe(HINTS);
});

test("a hint that is confirmed while it waits for its turn is skipped", () => {
  const { deliver, settle, countCopies } = startHandoff();
  deliver({ from: "c", to: "a", message: { type: "HandedOff", key: "k300", by: "300" } });
  settle();
  expect(countCopies()).toBe(HINTS - 1);
});
