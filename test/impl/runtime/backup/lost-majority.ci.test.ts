// Backups of clusters that have lost their majority, and restores beside surviving old nodes. A
// restore marks the new cluster with an origin, which keeps the old nodes out. `planCluster` picks
// a free address and a folder for each node.
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { coordinator } from "../../../../impl/commit/replicated-coordinator/coordinator.ts";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { backup, restore } from "../../../../impl/kit/backup.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { until } from "../../../support/until.ts";
import { newBackupFile, planCluster, startCluster, startNode, stopAll } from "./clusters.ts";

const store = raft(keyValue);
const fastElection = { election: [5, 10] as [number, number] };
const timeoutMs = 60_000;

test("old nodes cannot join a restored cluster of the same names, but new ones can", async () => {
  const old = await planCluster("a", "b");
  const nodes = await startCluster(store, old);
  await nodes[0].put({ key: "k", value: "saved" });
  const file = newBackupFile();
  await backup(store, { file, at: old.at, timeoutMs });
  await nodes[0].put({ key: "k", value: "later" });
  await stopAll(nodes);

  const { peers } = old;
  const lines: string[] = [];
  const options = {
    id: "a",
    peers,
    data: temporaryFolder(),
    timeoutMs,
    log: (line: string) => lines.push(line),
  };
  await restore(store, { ...options, file });
  const a = await startNode(store, options);
  const oldB = await startNode(store, old.optionsOf("b"));
  await until("the refusal", () => lines.some((line) => line.includes("never restored")));
  expect([a.node.connected(), oldB.node.connected()]).toEqual([[], []]);
  await oldB.close();

  const optionsOfB = { id: "b", peers, data: temporaryFolder() };
  await restore(store, { ...optionsOfB, file });
  await startNode(store, optionsOfB);
  const extra = await planCluster("c");
  const optionsOfC = { ...extra.optionsOf("c"), peers: { ...peers, ...extra.peers } };
  const c = await startNode(store, { ...optionsOfC, join: true });
  await a["add-member"]({ id: "c", address: extra.peers.c });
  await c.close();
  const restarted = await startNode(store, optionsOfC);
  await a["transfer-leadership"]({ to: "c" });
  expect(await restarted.get({ key: "k" })).toMatchObject({ value: "saved" });
  const originOf = ({ data }: { data: string }) => readFileSync(join(data, ".origin.json"), "utf8");
  expect(originOf(optionsOfC)).toBe(originOf(options));
});

test("a node without a majority gives no backup, but its folder does once it has stopped", async () => {
  const protocol = raft(coordinator);
  const plan = await planCluster("a", "b");
  const [a, b] = await startCluster(protocol, plan);
  const { transaction } = await a.begin({ participants: ["bank"] });
  await a.prepared({ transaction, participant: "bank" });
  await b.close();
  await until("a to step down", async () => (await a.node.status()).role !== "leader");
  const file = newBackupFile();
  const { data } = plan.optionsOf("a");
  await expect(backup(protocol, { file, at: plan.at, timeoutMs: 1 })).rejects.toThrow(
    "back up its folder",
  );
  await expect(backup(protocol, { file, data })).rejects.toThrow("is running");
  await a.close();
  await expect(backup(protocol, { file: join(data, "b"), data })).rejects.toThrow(
    "in the node's folder",
  );

  // A write that a crash interrupted is left out, and the folder stays as it is.
  const segment = join(data, readdirSync(data).find((name) => name.endsWith(".wal"))!);
  const bytes = Buffer.concat([readFileSync(segment), Buffer.from("torn")]);
  writeFileSync(segment, bytes);
  await backup(protocol, { file, data });
  expect(readFileSync(segment)).toEqual(bytes);
  const options = { data: temporaryFolder(), config: fastElection };
  await restore(protocol, { ...options, file });
  const node = await startNode(protocol, options);
  expect(await node.outcome({ transaction })).toEqual({ type: "committed" });

  bytes[bytes.length >> 1] ^= 1;
  writeFileSync(segment, bytes);
  await expect(backup(protocol, { file: `${file}2`, data })).rejects.toThrow("is damaged");
  expect(existsSync(`${file}2`)).toBe(false);
});

test("a leader that is cut off gives no backup, even before it notices", async () => {
  const plan = await planCluster("a", "b");
  const slow = { election: [600_000, 600_000] as [number, number] };
  const a = await startNode(store, { ...plan.optionsOf("a"), config: slow });
  const b = await startNode(store, plan.optionsOf("b"));
  await b["transfer-leadership"]({ to: "a" });
  await a.put({ key: "k", value: "v" });
  await b.close();
  await expect(
    backup(store, { file: newBackupFile(), at: plan.peers.a, timeoutMs: 1 }),
  ).rejects.toThrow("no node gave a backup");
  expect(await a.node.status()).toMatchObject({ role: "leader" });
});
