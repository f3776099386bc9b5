// Backups of running clusters and of stopped nodes, and the clusters that are restored from them.
// `planCluster` picks a free address and a folder for each node.

import { existsSync, readdirSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { casPaxos } from "../../../../impl/consensus/cas-paxos/cas-paxos.ts";
import { multiPaxos } from "../../../../impl/consensus/multi-paxos/multi-paxos.ts";
import { primaryBackup } from "../../../../impl/consensus/primary-backup/primary-backup.ts";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { zab } from "../../../../impl/consensus/zab/zab.ts";
import { backup, restore, takeBackup } from "../../../../impl/kit/backup.ts";
import { connect } from "../../../../impl/kit/client.ts";
import { natural } from "../../../../impl/kit/fields.ts";
import { replicated } from "../../../../impl/kit/state-machine.ts";
import { leaderFollower } from "../../../../impl/replication/leader-follower/leader-follower.ts";
import { openLog } from "../../../../impl/runtime/wal/open-log.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { awaitRefusal } from "../../../support/await-refusal.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { createAuthority } from "../tcp/certificates.ts";
import {
  newBackupFile,
  planCluster,
  restoreCluster,
  startCluster,
  startNode,
  stopAll,
} from "./clusters.ts";

const store = raft(keyValue);
const fastElection = { election: [5, 10] as [number, number] };
const timeoutMs = 60_000;

const logs = {
  raft: store,
  "multi-paxos": multiPaxos(keyValue),
  zab: zab(keyValue),
  "primary-backup": primaryBackup(keyValue),
  "leader-follower": leaderFollower(keyValue),
} as unknown as Record<string, typeof store>;

test.each(Object.keys(logs))(
  "%s is restored under new names, from its nodes and from a folder",
  async (name) => {
    const protocol = logs[name];
    const old = await planCluster("a", "b", "c");
    const nodes = await startCluster(protocol, old);
    await nodes[0].put({ key: "k", value: "first" });
    const roles = await Promise.all(nodes.map(async ({ node }) => (await node.status()).role));
    const leader = roles.findIndex((role) => role === "leader" || role === "primary");
    const [fromCluster, fromFolder] = [newBackupFile(), newBackupFile()];
    // A follower names the leader.
    await backup(protocol, { file: fromCluster, at: old.at[(leader + 1) % 3], timeoutMs });
    await nodes[0].put({ key: "k", value: "second" });
    const { node: source } = await backup(protocol, {
      file: newBackupFile(),
      at: old.at,
      timeoutMs,
    });
    await stopAll(nodes);
    await backup(protocol, { file: fromFolder, data: old.optionsOf(source).data });

    for (const [file, value, ids] of [
      [fromCluster, "first", ["x", "y", "z"]],
      [fromFolder, "second", name === "raft" ? ["x"] : ["x", "y", "z"]],
    ] as const) {
      const plan = await planCluster(...ids);
      await restoreCluster(protocol, file, plan);
      const restored = await startCluster(protocol, plan);
      for (const node of restored) expect(await node.get({ key: "k" })).toMatchObject({ value });
      expect(await restored[0].put({ key: "new", value: "1" })).toMatchObject({ type: "value" });
      await stopAll(restored);
    }
  },
);

test("a custom machine is backed up without running its `members` command, and is not restored by code that lacks its version", async () => {
  const machine = replicated({
    name: "club",
    commands: { members: {} },
    results: { calls: { count: natural } },
    initial: () => ({ count: 0 }),
    apply: { members: (state) => ({ type: "calls", count: ++state.count }) },
  });
  const club = await startNode(raft(machine), { data: temporaryFolder(), config: fastElection });
  await club.members();
  const file = newBackupFile();
  await backup(raft(machine), { file, at: [club.node.address], timeoutMs });
  expect(await club.members()).toEqual({ type: "calls", count: 2 });
  const data = temporaryFolder();
  await expect(restore(raft({ ...machine, version: 2 }), { file, data })).rejects.toThrow(
    "data of version 1",
  );
  expect(readdirSync(data)).toEqual([]);
});

test("a backup warns of its node's alarm, and a restore takes the latest of several files", async () => {
  const diary = raft(
    replicated({
      name: "diary",
      commands: { book: {} },
      results: { dates: { count: natural } },
      initial: () => ({ dates: [] as Date[] }),
      apply: { book: ({ dates }) => ({ type: "dates" as const, count: dates.push(new Date(0)) }) },
    }),
  );
  const old = await startNode(diary, { data: temporaryFolder(), config: fastElection });
  const [earlier, later] = [newBackupFile(), newBackupFile()];
  const source = { at: [old.node.address], timeoutMs };
  await backup(diary, { ...source, file: earlier });
  await old.book();
  await expect.poll(async () => (await old.status()).alarms, { timeout: timeoutMs }).toBeDefined();
  expect((await backup(diary, { ...source, file: later })).warning).toContain("state.dates[0]");

  const data = temporaryFolder();
  expect((await restore(diary, { file: [earlier, later], data })).files).toEqual([later]);
  const restored = await startNode(diary, { data, config: fastElection });
  expect(await restored.book()).toMatchObject({ count: 2 });
});

test("a restored node refuses other peers than those of its restore, even at its first start", async () => {
  // Raft has its members in its log. The other protocols rely on the settings beside it.
  const protocol = logs["multi-paxos"];
  const old = await startNode(protocol, { data: temporaryFolder(), config: fastElection });
  await old.put({ key: "k", value: "v" });
  const file = newBackupFile();
  await backup(protocol, { file, at: [old.node.address], timeoutMs });
  const plan = await planCluster("x", "y", "z");
  const options = plan.optionsOf("x");
  await restore(protocol, { ...options, file });
  // Alone, it would be a majority, and take writes that the other two know nothing of.
  await expect(startNode(protocol, { ...options, peers: { x: plan.peers.x } })).rejects.toThrow(
    "previously started with x,y,z, not with x",
  );
});

test("a backup of CASPaxos, which has no replicated log, is refused with advice", async () => {
  const { node } = await startNode(casPaxos, { data: temporaryFolder() });
  const options = { file: newBackupFile(), at: [node.address] };
  const advice = /cas-paxos has no backups.*Stop all nodes, copy all their folders/;
  await expect(backup(casPaxos, options)).rejects.toThrow(advice);
  await expect(takeBackup(options, async () => undefined)).rejects.toThrow(advice);
});

test("a client's certificate allows neither a backup nor a change of the members", async () => {
  const ours = createAuthority();
  const [tls, admin, client] = ["node", "admin", "client"].map((role) =>
    ours.issue(role === "node" ? "a" : role, { units: [`quorate-${role}`] }),
  );
  const { node } = await startNode(store, { data: temporaryFolder(), config: fastElection, tls });
  const options = { file: newBackupFile(), at: [node.address], timeoutMs };
  await expect(backup(store, { ...options, tls: client })).rejects.toThrow(/OU=quorate-admin.*\)$/);
  expect(await backup(store, { ...options, tls: admin })).toMatchObject({ protocol: store.name });
  const [asClient, asAdmin] = [client, admin].map((tls) =>
    connect(store, { at: options.at, timeoutMs: options.timeoutMs, tls }),
  );
  onTestFinished(async () => void (await stopAll([asClient, asAdmin])));
  const [address] = (await planCluster("b")).at;
  for (const why of await Promise.all(
    [
      asClient["add-member"]({ id: "b", address }),
      asClient["remove-member"]({ id: "a" }),
      asClient["replace-member"]({ id: "a", by: "b", address }),
      asClient["transfer-leadership"]({}),
    ].map(awaitRefusal),
  ))
    expect(why).toContain("OU=quorate-admin");
  expect(await asClient.members()).toMatchObject({ members: [{ id: "a" }] });
  expect(await asAdmin["transfer-leadership"]({ to: "a" })).toEqual({ type: "leader", id: "a" });
});

test("a log keeps its segments while a backup reads them, and deletes them afterwards", async () => {
  const owner = { cluster: "c", node: "a", protocol: "p", version: 1 };
  const { log } = await openLog(temporaryFolder(), { ...owner, initialise: true, segmentBytes: 1 });
  onTestFinished(log.close);
  for (const type of ["A", "B", "C"]) {
    log.append([{ type }]);
    await log.sync();
  }
  const [releaseOne, releaseOther] = [log.retainSegments(), log.retainSegments()];
  const segments = await log.listSegments();
  const listExisting = () => segments.map(({ path }) => existsSync(path));
  await log.discard(2);
  releaseOne();
  await log.listSegments();
  expect(listExisting()).toEqual([true, true, true]);
  releaseOther();
  await log.listSegments();
  expect(listExisting()).toEqual([false, false, true]);
});
