import { expect, test } from "vitest";
import { startClients, startRaftCluster } from "./raft-cluster.ts";

test("Raft stays linearizable when one leader is killed and the next is partitioned", async () => {
  const cluster = await startRaftCluster(["a", "b", "c"]);
  const clients = startClients(cluster, 3);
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
