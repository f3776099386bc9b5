// `list` returns everything, or says whether its limit has left something out, in virtual time.

import { join } from "node:path";
import { expect, test } from "vitest";
import { startDatabase } from "../../../../impl/entries/database.ts";
import { connectRouter, hashPartitioning } from "../../../../impl/entries/hash-partitioning.ts";
import { connectStore, startStore } from "../../../../impl/entries/quorum-store.ts";
import { connect, keyValue, raft, start } from "../../../../impl/entries/raft.ts";
import { awaitRefusal } from "../../../support/await-refusal.ts";
import type { Untyped } from "../../kit/machine/logs.ts";
import { addressOf, withCluster } from "./cluster.ts";

/** This takes three pages. */
const KEYS = Array.from({ length: 2_001 }, (_, i) => `k${10_000 + i}`);
const [at, peers] = [addressOf("a"), { a: addressOf("a") }];

interface Store {
  list(most?: number): Promise<{ readonly keys: readonly string[]; readonly more?: boolean }>;
  close(): Promise<unknown>;
}

const fillKeys = async (node: Untyped, client: Untyped): Promise<Store> => {
  for (const key of ["before", ...KEYS, "last"]) await node.put({ key, value: "" });
  return {
    list: (most) => client.list({ prefix: "k", most }),
    close: () => Promise.all([client.close(), node.close()]),
  };
};

const STORES: Readonly<Record<string, (data: string) => Promise<Store>>> = {
  "the key-value store": async (data) =>
    fillKeys(
      await start(raft(keyValue), { id: "a", peers, data }),
      connect(raft(keyValue), { at }),
    ),
  "the quorum store": async (data) =>
    fillKeys(await startStore({ id: "a", peers, data }), connectStore({ at })),
  "the hash-partitioned store": async (data) => {
    const node = await start(hashPartitioning, { id: "a", peers, data });
    const router = connectRouter({ at });
    for (const sort of ["before", ...KEYS, "last"]) await node.put({ key: "p", sort, value: "" });
    return {
      list: async (most) => {
        const { rows, ...others }: Untyped = await router.list({
          key: "p",
          from: "k",
          until: "l",
          most,
        });
        return { ...others, keys: rows.map(({ sort }: Untyped) => sort) };
      },
      close: () => Promise.all([router.close(), node.close()]),
    };
  },
  "the database": async (data) => {
    const db = await startDatabase({ id: "a", peers, data });
    await db.transaction(async (tx) => {
      for (const key of ["before", ...KEYS, "last"]) await tx.put(key, "");
    });
    return {
      list: async (most) => {
        const rows = await db.transaction((tx) => tx.list({ prefix: "k", ...(most && { most }) }));
        return { keys: rows.map(({ key }) => key), ...("more" in rows && { more: rows.more }) };
      },
      close: db.close,
    };
  },
};

test.each(Object.keys(STORES))("%s lists all keys, or says whether a limit left some out", (name) =>
  withCluster("raft", async ({ folder }) => {
    const store = await STORES[name](join(folder, "a"));
    const all = await store.list();
    expect([all.keys, all.more]).toEqual([KEYS, undefined]);
    for (const most of [1, 999, 1_000, 1_001, 2_000, 2_001, 2_002, 50_000])
      expect(await store.list(most), `most: ${most}`).toMatchObject({
        keys: KEYS.slice(0, most),
        more: most < KEYS.length,
      });
    await store.close();
  }),
);

test("a list travels in pages, which all take the options of the call", () =>
  withCluster("raft", async (cluster) => {
    await cluster.create(["a"], keyValue);
    const { a } = cluster.nodes;
    await Promise.all(KEYS.map((key) => a.put({ key, value: "" })));
    const before = (await a.status()).requests.taken;
    expect((await a.list({ stale: true })).keys).toEqual(KEYS);
    // A first try, three pages, and the store's cursor before and after them.
    expect((await a.status()).requests.taken - before).toBe(6);

    const aborter = new AbortController();
    const listing = a.list({}, { signal: aborter.signal });
    aborter.abort();
    await expect(listing).rejects.toThrow("aborted");
    for (const most of [-1, 1.5, 2_000.5, "9"]) await awaitRefusal(a.list({ most }));
  }));
