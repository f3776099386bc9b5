// Five nodes under clients that never stop, while everything that Raft promises to survive happens to them in turn.
import { expect, test } from "vitest";
import { formatAddress } from "../../../impl/runtime/tcp/address.ts";
import { clientsOf, raftCluster } from "./raft-cluster.ts";

test("nodes are killed, suspended, cut off and replaced: what clients see is linearizable", {
  timeout: 900_000,
}, async () => {
  const names = ["a", "b", "c", "d", "e", "f"];
  const cluster = await raftCluster(names, 5);
  const clients = clientsOf(cluster, 8);
  await clients.serve(100);
  for (let round = 0; round < 2; round++) {
    const killed = await cluster.leader();
    await cluster.kill(killed);
    await clients.serve(30);
    await cluster.start(killed);

    const suspended = await cluster.leader();
    cluster.suspend(suspended);
    await clients.serve(30);
    cluster.resume(suspended);
    await clients.serve(20);

    const lonely = await cluster.leader();
    cluster.cutOff(lonely);
    await clients.serve(30);
    cluster.mend(lonely);
    await clients.serve(20);

    // Without a majority nothing is answered; with it, all goes on.
    const majority = names.slice(round, round + 3);
    await cluster.kill(...majority);
    await Promise.all(majority.map((node) => cluster.start(node)));
    await clients.serve(30);
  }

  await cluster.start("f", "--join");
  const leaving = await cluster.leader();
  const command = { id: leaving, by: "f", address: formatAddress(cluster.addresses.f) };
  expect(await cluster.client["replace-member"](command)).toMatchObject({ type: "members" });
  await clients.serve(30);
  await cluster.kill(leaving);
  const last = await cluster.leader();
  await cluster.kill(last);
  await clients.serve(100);
  expect(await clients.judge()).toMatchObject({ verdict: "holds", violations: [] });
});
