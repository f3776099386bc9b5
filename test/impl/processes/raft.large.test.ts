// Five Raft processes serve continuous load through each kind of fault.
import { expect, test } from "vitest";
import { formatAddress } from "../../../impl/runtime/tcp/address.ts";
import { listSeeds, seedCount } from "../../large.ts";
import { startClients, startRaftCluster } from "./raft-cluster.ts";

/** The sixth node, f, joins later. */
const INITIAL_MEMBERS = 5;
const CLIENT_COUNT = 8;

test("Raft stays linearizable while nodes are killed, suspended, partitioned and replaced", async () => {
  const names = ["a", "b", "c", "d", "e", "f"];
  const cluster = await startRaftCluster(names, INITIAL_MEMBERS);
  const clients = startClients(cluster, CLIENT_COUNT);
  await clients.waitForReplies(100);
  for (const seed of listSeeds(seedCount(1))) {
    const killed = await cluster.leader();
    await cluster.kill(killed);
    await clients.waitForReplies(30);
    await cluster.start(killed);

    const suspended = await cluster.leader();
    cluster.suspend(suspended);
    await clients.waitForReplies(30);
    cluster.resume(suspended);
    await clients.waitForReplies(20);

    const isolated = await cluster.leader();
    cluster.cutOff(isolated);
    await clients.waitForReplies(30);
    cluster.mend(isolated);
    await clients.waitForReplies(20);

    // Kill a majority. Service must resume once it is back.
    const first = seed % 3;
    const majority = names.slice(first, first + 3);
    await cluster.kill(...majority);
    await Promise.all(majority.map((node) => cluster.start(node)));
    await clients.waitForReplies(30);
  }

  await cluster.start("f", "--join");
  const leaving = await cluster.leader();
  const command = { id: leaving, by: "f", address: formatAddress(cluster.addresses.f) };
  expect(await cluster.client["replace-member"](command)).toMatchObject({ type: "members" });
  await clients.waitForReplies(30);
  await cluster.kill(leaving);
  const last = await cluster.leader();
  await cluster.kill(last);
  await clients.waitForReplies(100);
  expect(await clients.stopAndCheck()).toMatchObject({ verdict: "holds", violations: [] });
});
