// A checkpoint or a snapshot can keep a disk busy for longer than an election timeout. That must
// not change the leader. `timedCluster` runs nodes in virtual time: `run(ms)` lets time pass, and
// `fire` makes a timer expire now.
import { expect, test } from "vitest";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { timedCluster } from "../../kit/timed-cluster.ts";

const put = { type: "put", key: "k", value: "v" } as const;

/** The leader a needs b for a majority, because c is down. */
const startCluster = () => {
  const cluster = timedCluster(raft(keyValue), ["a", "b", "c"]);
  cluster.fire("a", { type: "election" });
  cluster.run(100);
  cluster.crash("c");
  const leadership = () => [cluster.stateOf("a")?.role, cluster.stateOf("a")?.currentTerm];
  expect(leadership()).toEqual(["leader", 1]);
  return { ...cluster, leadership };
};

test.each(["a", "b"])("the leader stays while the disk of %s is busy for 2 s", (node) => {
  const { stallDisk, resumeDisk, request, run, leadership } = startCluster();
  stallDisk(node);
  const replies = request("a", put as never);
  run(2_000);
  expect([leadership(), replies]).toEqual([["leader", 1], []]);
  resumeDisk(node);
  run(100);
  expect([leadership(), replies]).toMatchObject([["leader", 1], [{ type: "value" }]]);
});

test("the leader stays if every response takes longer than a heartbeat", () => {
  const { deliver, run, leadership } = startCluster();
  type Envelopes = Parameters<typeof deliver>[0][];
  // Hold back each message from b for two heartbeats of 40 ms.
  const delayed: Envelopes[] = [[], []];
  for (let i = 0; i < 50; i++) {
    const held: Envelopes = [];
    run(40, (envelope) => {
      if (envelope.from === "b") held.push(envelope);
      return envelope.from !== "b";
    });
    delayed.push(held);
    for (const envelope of delayed.shift() ?? []) deliver(envelope);
  }
  expect(leadership()).toEqual(["leader", 1]);
});

test("a keep-alive from a follower with a stalled disk does not confirm a read", () => {
  const { stallDisk, request, run } = startCluster();
  stallDisk("b");
  request("a", put as never);
  run(10);
  const replies = request("a", { type: "get", key: "k" } as never);
  run(500);
  expect(replies).toEqual([]);
});

test("a leader steps down if its own disk stays stalled", () => {
  const { stallDisk, request, run, leadership } = startCluster();
  stallDisk("a");
  request("a", put as never);
  run(3_200);
  expect(leadership()[0]).not.toBe("leader");
});

test("a leader that hears from no majority steps down after one election timeout", () => {
  const { crash, run, leadership } = startCluster();
  crash("b");
  run(400);
  expect(leadership()[0]).not.toBe("leader");
});
