import { expect, test } from "vitest";
import { clientsOf, raftCluster } from "./raft-cluster.ts";

test("the leader of three nodes is killed, and then another cut off: nothing is lost", async () => {
  const cluster = await raftCluster(["a", "b", "c"]);
  const clients = clientsOf(cluster, 3);
  await clients.serve(20);
  const leader = await cluster.leader();
  await cluster.kill(leader);
  await clients.serve(20);
  await cluster.start(leader);
  const other = await cluster.leader();
  cluster.cutOff(other);
  await clients.serve(20);
  cluster.mend(other);
  expect(await clients.judge()).toMatchObject({ verdict: "holds", violations: [] });
});
