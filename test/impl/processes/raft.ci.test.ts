// Runs three Raft processes while clients read and write continuously. Waiting for more replies
// shows progress during each fault, and `stopAndCheck` checks the history for linearizability.
import { expect, test } from "vitest";
import { startClients, startRaftCluster } from "./raft-cluster.ts";

const CLIENT_COUNT = 3;

test("Raft stays linearizable when one leader is killed and the next is partitioned", async () => {
  const cluster = await startRaftCluster(["a", "b", "c"]);
  const clients = startClients(cluster, CLIENT_COUNT);
  await clients.waitForReplies(20);
  const leader = await cluster.leader();
  await cluster.kill(leader);
  await clients.waitForReplies(20);
  await cluster.start(leader);
  const other = await cluster.leader();
  cluster.cutOff(other);
  await clients.waitForReplies(20);
  cluster.mend(other);
  expect(await clients.stopAndCheck()).toMatchObject({ verdict: "holds", violations: [] });
});
