// Backups from one node's disk, taken at random moments while transfers run, ranges move and nodes
// are cut off or crash. Each is restored, and must hold whole transactions and all that they read.
//
// A node runs four Raft groups with separate logs: the directory of key ranges, and three shards. A
// backup must cut those logs at consistent positions. `virtualCluster` runs the real database in
// simulated time, and its `until` advances that time until a promise settles.
import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { RaftState } from "../../../../impl/consensus/raft/raft.ts";
import { prepareHandlers, replayLog } from "../../../../impl/kit/create-core.ts";
import { lastIndex } from "../../../../impl/kit/log/log.ts";
import type { Tagged } from "../../../../impl/kit/schema.ts";
import { ownedRanges } from "../../../../impl/partitioning/range-partitioning/owned-ranges.ts";
import { readFolder } from "../../../../impl/runtime/backup/read-folder.ts";
import { writeFolder } from "../../../../impl/runtime/backup/write-folder.ts";
import { BackupError } from "../../../../impl/runtime/backup-error.ts";
import { backupDatabase, restoreDatabase } from "../../../../impl/services/database/backup.ts";
import { TransactionFailed } from "../../../../impl/services/database/client/errors.ts";
import { database } from "../../../../impl/services/database/database.ts";
import type { Isolation } from "../../../../impl/services/database/directory.ts";
import { connectDatabase, startDatabase } from "../../../../impl/services/database/embedded.ts";
import type { Shard } from "../../../../impl/services/database/shard-tables.ts";
import { onKey } from "../../../../impl/transactions/two-phase-locking/lock-manager.ts";
import { isLarge, seedCount } from "../../../large.ts";
import { sampleEvenly } from "../../../support/sample-evenly.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { newBackupFile, planCluster } from "../../runtime/backup/clusters.ts";
import { moveRanges } from "./moving-ranges.ts";
import { type VirtualCluster, type VirtualOptions, virtualCluster } from "./virtual-cluster.ts";

const ACCOUNTS = ["ann", "bob", "kim", "lee", "tom", "zoe"];
const INITIAL_BALANCE = 100;
/** What an account holds before its first write. No attempt has the id -1. */
const INITIAL_VALUE = `${INITIAL_BALANCE} -1`;
const faults = { loss: 0.1, delay: 0.1, latency: 20, crashes: 0.5, partitions: 1, skew: 1 };

/** One run of a transaction's function. Values are `balance id`, so a read names its writer. */
interface Attempt {
  readonly readFrom: readonly number[];
  readonly writes: Readonly<Record<string, string>>;
}

interface Sample {
  readonly records: readonly Tagged[];
  /** The attempts that had been acknowledged when this node last had all committed entries. */
  readonly required: readonly number[];
}

const listGroups = ({ nodes }: VirtualCluster, id: string): RaftState[] => {
  const host = nodes[id];
  return host.up ? [...host.core.state.directory, ...host.core.state.shard] : [];
};

const runTransfers = async (options: VirtualOptions, transfers: number) => {
  const cluster = virtualCluster({ ...options, faults });
  const { draw, time } = cluster;
  const attempts: Attempt[] = [];
  const acknowledged: { readonly id: number; readonly indexes: readonly number[] }[] = [];
  const samples: Sample[] = [];
  const longestLogs = [0, 0, 0, 0];
  /** Returns the highest index that each group's log has had on any node. */
  const measureLogs = (): number[] => {
    for (const node of Object.keys(cluster.nodes))
      for (const [group, { log }] of listGroups(cluster, node).entries())
        longestLogs[group] = Math.max(longestLogs[group], lastIndex(log));
    return [...longestLogs];
  };

  const transfer = async (db: ReturnType<typeof cluster.client>): Promise<void> => {
    const first = draw.choose(ACCOUNTS.length);
    // The third account is only read, which snapshot isolation does not log.
    const distinctOffsets = [0, 1 + draw.choose(2), 3 + draw.choose(3)];
    const keys = distinctOffsets.map((offset) => ACCOUNTS[(first + offset) % ACCOUNTS.length]);
    const amount = 1 + draw.choose(100);
    const id = await db.transaction(async (tx) => {
      const accounts: { key: string; balance: number; writer: number }[] = [];
      for (const key of keys) {
        const value = (await tx.get(key)) ?? INITIAL_VALUE;
        const [balance, writer] = value.split(" ").map(Number);
        accounts.push({ key, balance, writer });
      }
      const [payer, payee] = accounts;
      const id = attempts.length;
      const writes = {
        [payer.key]: `${payer.balance - amount} ${id}`,
        [payee.key]: `${payee.balance + amount} ${id}`,
        // This marker shows whether a backup includes the attempt.
        [`${payer.key}/${id}`]: String(id),
      };
      attempts.push({ readFrom: accounts.map(({ writer }) => writer), writes });
      for (const [key, value] of Object.entries(writes)) await tx.put(key, value);
      return id;
    });
    acknowledged.push({ id, indexes: measureLogs() });
  };
  const runClient = async (): Promise<void> => {
    const db = cluster.client();
    for (let i = 0; i < transfers; i++)
      await transfer(db).catch((error) => {
        if (!(error instanceof TransactionFailed)) throw error;
      });
  };
  let isOver = false;
  /** Samples a node only if it lags in some group, since the others are easy cases. */
  const takeSamples = async (): Promise<void> => {
    const sampledLsns = new Map<string, number>();
    for (; !isOver; await time.sleep(1 + draw.choose(100))) {
      const node = "abc"[draw.choose(3)];
      const { lsn, records, pending } = cluster.nodes[node].disk;
      const groups = listGroups(cluster, node);
      const longest = measureLogs();
      const lags = groups.some(({ log }, group) => lastIndex(log) < longest[group]);
      if (!lags || sampledLsns.get(node) === lsn) continue;
      sampledLsns.set(node, lsn);
      const required = acknowledged.filter(({ indexes }) =>
        indexes.every((index, group) => groups[group].commitIndex >= index),
      );
      samples.push({ records: [...records, ...pending], required: required.map(({ id }) => id) });
    }
  };
  const background = [takeSamples(), moveRanges(cluster, ["b", "l", "r", "u"], () => isOver)];
  await cluster.until(Promise.all([runClient(), runClient(), runClient()]));
  isOver = true;
  await cluster.heal();
  await cluster.until(Promise.all(background));
  return { attempts, samples };
};

/** Returns the log of a node that was restored from a backup of these records. */
const backUpAndRestore = async (records: readonly Tagged[]): Promise<Tagged[] | "refused"> => {
  const [old, data, file] = [temporaryFolder(), temporaryFolder(), newBackupFile()];
  const owner = { cluster: "quorate", node: "a", protocol: "database", version: database.version };
  await writeFolder(old, { owner, origin: "0".repeat(16), settings: {}, batches: [records] });
  try {
    await backupDatabase({ file, data: old });
  } catch (error) {
    expect(error).toBeInstanceOf(BackupError);
    expect(String(error)).toMatch(/no consistent copy.*another node's folder/);
    expect(existsSync(file)).toBe(false);
    return "refused";
  }
  const { peers } = await planCluster("a", "b", "c");
  await restoreDatabase({ file, data, id: "a", peers });
  const restored: Tagged[] = [];
  await readFolder(data, async ({ batches }) => {
    for await (const batch of batches) restored.push(...(batch as Tagged[]));
  });
  return restored;
};

/** Starts a cluster from a restored log, and returns all its rows. */
const readRows = async (records: readonly Tagged[], isolation: Isolation) => {
  const initial: typeof database.initial = (config, self) =>
    replayLog(prepareHandlers(database), config, self, { lsn: records.length, records }).state;
  const cluster = virtualCluster({ seed: 0, isolation, protocol: { ...database, initial } });
  const countOwners = (key: string) =>
    listGroups(cluster, "a")
      .slice(1)
      .filter(
        ({ machine }) => ownedRanges.stateOf((machine as Shard).ranges, onKey(key)) !== "away",
      ).length;
  // A range that was moving has no owner until a client finishes the move.
  expect(Math.max(...ACCOUNTS.map(countOwners))).toBeLessThanOrEqual(1);
  const rows = await cluster.until(cluster.client("reader").transaction((tx) => tx.list()));
  return Object.fromEntries(rows.map(({ key, value }) => [key, value]));
};

const checkRows = (
  rows: Record<string, string>,
  attempts: readonly Attempt[],
  { required }: Sample,
): void => {
  // No money was created or lost.
  const balances = ACCOUNTS.map((account) => Number.parseInt(rows[account] ?? INITIAL_VALUE, 10));
  expect(balances.reduce((sum, balance) => sum + balance)).toBe(ACCOUNTS.length * INITIAL_BALANCE);

  // The backup has the required transfers, and every transfer that an included one read from.
  const markers = Object.entries(rows).filter(([key]) => key.includes("/"));
  const included = markers.map(([, id]) => Number(id)).sort((a, b) => a - b);
  const needed = [...required, ...included.flatMap((id) => attempts[id].readFrom)];
  expect(needed.filter((id) => id >= 0 && !included.includes(id))).toEqual([]);
  // A transfer reads what it overwrites, so ids follow the order of each account's writes.
  expect(rows).toEqual(Object.assign({}, ...included.map((id) => attempts[id].writes)));
};

const seeds = isLarge ? Array.from({ length: seedCount(4) }, (_, i) => 3 + i) : [6];
const compactions = { rare: { keep: 10_000, slack: 10_000 }, constant: { keep: 3, slack: 40 } };
const cases = [
  ["serializable", "rare"],
  ["snapshot", "constant"],
  ["serializable", "constant"],
  ["snapshot", "rare"],
] as const;

test.each(isLarge ? sampleEvenly(cases, 1) : cases.slice(0, 1))(
  "a backup from a lagging node is consistent: %s isolation, %s compaction",
  async (isolation, compaction) => {
    let [taken, refused, required] = [0, 0, 0];
    for (const seed of seeds) {
      const options = { seed, isolation, ...compactions[compaction] };
      const { attempts, samples } = await runTransfers(options, 2);
      for (const sample of samples) {
        const restored = await backUpAndRestore(sample.records);
        taken++;
        if (restored === "refused") refused++;
        else {
          checkRows(await readRows(restored, isolation), attempts, sample);
          required += sample.required.length;
        }
      }
    }
    expect(required).toBeGreaterThan(0);
    // Only a snapshot can make the cut impossible.
    if (compaction === "rare") expect(refused).toBe(0);
    else expect(refused).toBeLessThan(taken / 2);
  },
);

test("a folder is refused if its checkpoint depends on a shard that never arrived", async () => {
  const cluster = virtualCluster({ seed: 0, isolation: "serializable", ...compactions.constant });
  const db = cluster.client();
  for (let i = 0; i < 10; i++)
    await cluster.until(
      db.transaction((tx) => Promise.all(ACCOUNTS.map((key) => tx.put(key, "1")))),
    );
  const records: readonly (Tagged & { of?: number })[] = cluster.nodes.a.disk.records;
  expect(await backUpAndRestore(records)).not.toBe("refused");

  // A record's `of` is the number of its shard.
  expect(await backUpAndRestore(records.filter(({ of }) => of !== 1))).toBe("refused");
});

test("the folder of an earlier release is backed up with a warning", async () => {
  const [data, file] = [temporaryFolder(), newBackupFile()];
  cpSync(join(import.meta.dirname, "stored/serializable"), data, { recursive: true });
  const { warning } = await backupDatabase({ file, data });
  expect(warning).toContain("clients of an earlier release");
  const restored = temporaryFolder();
  await restoreDatabase({ file, data: restored });
  const node = await startDatabase({ data: restored, election: [5, 10] });
  const rows = await node.transaction((tx) => tx.list()).finally(node.close);
  expect(rows.map(({ value }) => value).join(" ")).toBe("5 é😀 6 8 9 7");
});

test("a backup of a restored node includes the write of a client that also used the original", async () => {
  const { optionsOf, at } = await planCluster("a");
  const start = (data: string) => startDatabase({ ...optionsOf("a"), data, election: [5, 10] });
  const [first, second, third] = [temporaryFolder(), temporaryFolder(), temporaryFolder()];
  const copy = async (from: string, data: string) => {
    const file = newBackupFile();
    const { warning } = await backupDatabase({ file, data: from });
    await restoreDatabase({ ...optionsOf("a"), file, data });
    expect(warning).toBeUndefined();
  };
  const client = connectDatabase({ at });
  const put = async (data: string, key: string) => {
    const node = await start(data);
    await client.transaction((tx) => tx.put(key, "1")).finally(node.close);
  };
  // The keys "ann" and "zed" are in different shards.
  for (const key of ["ann", "zed"]) await put(first, key);
  await copy(first, second);
  // The client now sees log positions that the restored copy lacks. Its next write must not appear
  // to depend on them, or the second backup would leave that write out.
  for (const key of ["tom", "zoe"]) await put(first, key);
  await put(second, "bob");
  await client.close();
  await copy(second, third);
  const node = await start(third);
  const rows = await node.transaction((tx) => tx.list()).finally(node.close);
  expect(rows.map(({ key }) => key)).toEqual(["ann", "bob", "zed"]);
});

test("a client that outlives several restores does not cut the next backup short", async () => {
  const { optionsOf, at } = await planCluster("a");
  const client = connectDatabase({ at });
  /** Starts a cluster from a backup, writes the keys, and returns the backup of its folder. */
  const runCluster = async (from: string | undefined, keys: string[]) => {
    const [data, file] = [temporaryFolder(), newBackupFile()];
    if (from !== undefined) await restoreDatabase({ ...optionsOf("a"), file: from, data });
    const node = await startDatabase({ ...optionsOf("a"), data, election: [5, 10] });
    for (const key of keys) await client.transaction((tx) => tx.put(key, "1"));
    await node.close();
    expect((await backupDatabase({ file, data })).warning).toBeUndefined();
    return file;
  };
  let file = await runCluster(undefined, ["ann"]);
  // The second round starts from a backup of a cluster that was itself restored a moment ago.
  for (let round = 0; round < 2; round++) {
    await runCluster(file, ["tom", "zoe", "zed"]);
    file = await runCluster(file, ["bob"]);
  }
  await client.close();
});

test("a folder whose leader has evicted sessions is backed up without a warning", async () => {
  const data = temporaryFolder();
  const node = await startDatabase({ data, maxSessions: 20, election: [5, 10] });
  for (let i = 0; i < 10; i++) {
    const client = connectDatabase({ at: node.at });
    await client.transaction((tx) => tx.put("order", `${i}`)).finally(client.close);
  }
  await node.close();
  expect((await backupDatabase({ data, file: newBackupFile() })).warning).toBeUndefined();
});
