// The calls of a transaction, compared with a sorted map, and what a stalled client may see.
// `virtualCluster` runs the real database in simulated time, and its `until` advances that time
// until a promise settles.
import fc from "fast-check";
import { expect, test } from "vitest";
import type {
  ListOptions,
  Transaction,
} from "../../../../impl/services/database/client/transaction.ts";
import { isLarge, seedCount } from "../../../large.ts";
import { virtualCluster } from "./virtual-cluster.ts";

// Keys in all three shards, keys that are prefixes of others, and characters at the edges of UTF-16.
const KEYS = [
  "",
  "a",
  "a\0",
  "a/",
  "a/b",
  "a/b/c",
  "a/c",
  "a\ud7ff",
  "a😀",
  "a\uffff",
  "b",
  "i",
  "j",
  "j/k",
  "r",
  "z",
];
const key = fc.constantFrom(...KEYS);
// A long value does not fit into the answer to a lock request, so it needs a second request.
const value = fc.constantFrom("", "1", "2", "long".repeat(300));
const range = fc.record(
  { prefix: key, from: key, until: key, most: fc.nat(4) },
  { requiredKeys: [] },
);
const call = fc.oneof(
  fc.record({ type: fc.constant("get" as const), key, forUpdate: fc.boolean() }),
  fc.record({ type: fc.constant("put" as const), key, value }),
  fc.record({ type: fc.constant("delete" as const), key }),
  { weight: 3, arbitrary: fc.record({ type: fc.constant("list" as const), range }) },
);
type Call = typeof call extends fc.Arbitrary<infer T> ? T : never;

const runOnDatabase = (tx: Transaction, call: Call): Promise<unknown> => {
  if (call.type === "list") return tx.list(call.range);
  if (call.type === "get") return tx.get(call.key, { forUpdate: call.forUpdate });
  return call.type === "put" ? tx.put(call.key, call.value) : tx.delete(call.key);
};

const listMap = (map: Map<string, string>, { prefix = "", from = "", until, most }: ListOptions) =>
  [...map.keys()]
    .sort()
    .filter((key) => key.startsWith(prefix) && key >= from && (until === undefined || key < until))
    .slice(0, most)
    .map((key) => ({ key, value: map.get(key) }));

const runOnMap = (map: Map<string, string>, call: Call): unknown => {
  if (call.type === "list") return listMap(map, call.range);
  if (call.type === "get") return map.get(call.key) ?? null;
  if (call.type === "put") map.set(call.key, call.value);
  else map.delete(call.key);
  return undefined;
};

const transaction = fc.record({
  calls: fc.array(call, { maxLength: 12, size: "max" }),
  awaitsEachCall: fc.boolean(),
  throws: fc.boolean(),
});

const initialRows = fc.array(fc.tuple(key, value), { maxLength: 30, size: "max" });

test.each(["serializable", "snapshot"] as const)(
  "%s transactions behave like a sorted map",
  (isolation) =>
    fc.assert(
      fc.asyncProperty(
        initialRows,
        fc.option(key),
        fc.array(transaction, { minLength: 1, maxLength: 4 }),
        async (rows, splitAt, transactions) => {
          const { client, until } = virtualCluster({ seed: 1, isolation });
          const db = client();
          let committed = new Map(rows);
          await until(
            db.transaction((tx) => Promise.all(rows.map(([key, value]) => tx.put(key, value)))),
          );
          // The three initial ranges already start at these keys.
          if (splitAt !== null && !["", "i", "r"].includes(splitAt)) await until(db.split(splitAt));

          // Run each transaction on a copy of the map and on the database, and compare every
          // result.
          for (const { calls, awaitsEachCall, throws } of transactions) {
            const map = new Map(committed);
            const expected = calls.map((call) => runOnMap(map, call));
            let actual: unknown[] = [];
            const outcome = db.transaction(async (tx) => {
              const results: Promise<unknown>[] = [];
              for (const call of calls) {
                results.push(runOnDatabase(tx, call));
                if (awaitsEachCall) await results.at(-1);
              }
              actual = await Promise.all(results);
              if (throws) throw new Error("rolled back");
              return "committed";
            });
            const ending = await until(outcome.catch((error) => error.message));
            expect(ending).toBe(throws ? "rolled back" : "committed");
            expect(actual).toEqual(expected);
            if (!throws) committed = map;
          }
          expect(await until(db.transaction((tx) => tx.list()))).toEqual(listMap(committed, {}));
        },
      ),
      { numRuns: isLarge ? seedCount(30) : 10 },
    ),
);

test("a read that begins where an earlier list was cut short keeps its own bounds", async () => {
  const { client, until } = virtualCluster({ seed: 1, isolation: "serializable" });
  const db = client();
  await until(
    db.transaction((tx) =>
      Promise.all(["ann", "bob", "bob/cart", "cy"].map((key) => tx.put(key, "x"))),
    ),
  );
  const rows = db.transaction(async (tx) => {
    await tx.list({ most: 1 });
    return tx.list({ prefix: "bob" });
  });
  expect((await until(rows)).map(({ key }) => key)).toEqual(["bob", "bob/cart"]);
});

test("list rejects a limit that is not a count", async () => {
  const { client, until } = virtualCluster({ seed: 1, isolation: "serializable" });
  const db = client();
  for (const most of [-1, 1.5, Number.NaN]) {
    const rows = db.transaction(async (tx) => {
      await tx.put("a", "1");
      return tx.list({ most });
    });
    await expect(until(rows)).rejects.toThrow(
      `most must be a whole number of at least 0, but it is ${most}`,
    );
  }
});

test.each([
  { name: "a key in the same shard", other: "bob", read: (tx: Transaction) => tx.get("bob") },
  { name: "a key in another shard", other: "tom", read: (tx: Transaction) => tx.get("tom") },
  {
    name: "the rest of a list",
    other: "bob",
    read: async (tx: Transaction) => (await tx.list({ from: "bob" }))[0].value,
  },
])(
  "a client that lost its locks in a stall is retried before it reads $name",
  async ({ other, read }) => {
    const { client, until } = virtualCluster({ seed: 1, isolation: "serializable" });
    const [reader, writer] = [client(), client()];
    const setBalances = (first: number, second: number) =>
      writer.transaction((tx) =>
        Promise.all([tx.put("alice", String(first)), tx.put(other, String(second))]),
      );
    await until(setBalances(500, 500));

    // On its first attempt, the reader stalls between its two reads while the writer moves 100. It
    // must never see the mixed balances 500 and 600.
    const seen: unknown[] = [];
    const retries: string[] = [];
    const audit = async (tx: Transaction) => {
      const [alice] = await tx.list({ most: 1 });
      if (retries.length === 0) await reader.withoutHeartbeats(() => setBalances(400, 600));
      seen.push([alice.value, await read(tx)]);
    };
    await until(reader.transaction(audit, { onRetry: (reason) => retries.push(reason) }));
    expect(seen).toEqual([["400", "600"]]);
    expect(retries).toEqual(["abandoned"]);
  },
);
