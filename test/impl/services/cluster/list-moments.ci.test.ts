// A list of several pages shows the keys of one moment, whatever is written meanwhile.
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { startDatabase } from "../../../../impl/entries/database.ts";
import { connectRouter, hashPartitioning } from "../../../../impl/entries/hash-partitioning.ts";
import { keyValue, start } from "../../../../impl/entries/raft.ts";
import { type LogName, logs, type Untyped } from "../../kit/machine/logs.ts";
import { addressOf, withCluster } from "./cluster.ts";

/** These lie between the two names of the job, and fill more than a page. */
const OTHERS = Array.from({ length: 1_100 }, (_, i) => `old/${i}`);
const NAMES = ["todo/job", "done/job"];
const [at, peers] = [addressOf("a"), { a: addressOf("a") }];

/** Lists several times while the job keeps moving, and returns how often each list showed it. */
const countJobs = async (
  move: (from: string, to: string) => Promise<unknown>,
  list: () => Promise<string[]>,
): Promise<Set<number>> => {
  let isMoving = true;
  const moving = (async () => {
    for (let i = 0; isMoving; i++) await move(NAMES[i % 2], NAMES[1 - (i % 2)]);
  })();
  const counts = new Set<number>();
  for (let i = 0; i < 6; i++) counts.add((await list()).length - OTHERS.length);
  isMoving = false;
  await moving;
  return counts;
};

describe.each(Object.keys(logs) as LogName[])("%s", (log) => {
  const modes = { raft: [{ stale: true }], leaderFollower: [{ readConcern: "linearizable" }] };
  for (const mode of [{}, ...((modes as Untyped)[log] ?? [])])
    test(`list(${JSON.stringify(mode)}) shows a key that is being renamed exactly once`, () =>
      withCluster(log, async (cluster) => {
        await cluster.create(["a", "b", "c"], keyValue);
        const { a } = cluster.nodes;
        await a.run({ calls: [["MSET", ...[...OTHERS, NAMES[0]].flatMap((key) => [key, ""])]] });
        const client = cluster.connect(["b"], keyValue);
        await client.get({ key: "k" });
        const counts = await countJobs(
          (from, to) => a.run({ calls: [["RENAME", from, to]] }),
          async () => (await client.list(mode)).keys,
        );
        await client.close();
        expect(counts).toEqual(new Set([1]));
      }));
});

test("a list of the database shows a row that is being moved exactly once", () =>
  withCluster("raft", async ({ folder }) => {
    const db = await startDatabase({ id: "a", peers, data: join(folder, "a") });
    await db.transaction(async (tx) => {
      for (const key of [...OTHERS, NAMES[0]]) await tx.put(key, "");
    });
    const counts = await countJobs(
      (from, to) => db.transaction((tx) => Promise.all([tx.delete(from), tx.put(to, "")])),
      async () => (await db.transaction((tx) => tx.list())).map(({ key }) => key),
    );
    await db.close();
    expect(counts).toEqual(new Set([1]));
  }));

test("a list of the hash-partitioned store is one request", () =>
  withCluster("raft", async ({ folder }) => {
    const node = await start(hashPartitioning, { id: "a", peers, data: join(folder, "a") });
    await Promise.all(OTHERS.map((sort) => node.put({ key: "p", sort, value: "" })));
    const router = connectRouter({ at });
    await router.get({ key: "p" });
    const before = (await node.status()).requests.taken;
    expect((await router.list({ key: "p" })).rows).toHaveLength(OTHERS.length);
    expect((await node.status()).requests.taken - before).toBe(1);
    await Promise.all([router.close(), node.close()]);
  }));
