// Tests how long a shard retains old versions for snapshot reads. A shard is the state machine that
// holds the rows and locks of some key ranges. `at` and `snapshot` are commit numbers, and the
// result "old" means that a snapshot's versions are gone.
import { expect, test } from "vitest";
import type { KeyValue } from "../../../../impl/services/database/schema.ts";
import { shard } from "../../../../impl/services/database/shard.ts";
import { virtualCluster } from "./virtual-cluster.ts";

const { apply } = shard;
const transaction = "0000000000000000.t@0";
const ALL = { from: "", until: null };

const createShard = () => {
  const state = shard.initial();
  apply.take(state, { type: "take", ...ALL, epoch: 1, oldest: 0 });
  const commit = (at: number, writes: KeyValue[], limit: { maxHistory?: number } = {}) => {
    const request = { transaction, begins: true, writes, snapshot: at - 1, commits: null };
    apply.prepare(state, { type: "prepare", ...request });
    apply.decide(state, { type: "decide", transaction, at, shards: [], ...limit });
  };
  const read = (snapshot: number) => apply.read(state, { type: "read", ...ALL, most: 9, snapshot });
  return { state, commit, read };
};

test("deleted and overwritten values are dropped after 10,000 later commits", () => {
  const { state, commit, read } = createShard();
  const old = [
    { key: "job", value: "old" },
    { key: "user", value: "old" },
  ];
  commit(1, old);
  commit(2, [
    { key: "job", value: null },
    { key: "user", value: "new" },
  ]);
  commit(10_001, []);
  expect(read(1)).toMatchObject({ rows: old });
  commit(10_002, []);
  expect(read(1)).toEqual({ type: "old" });
  expect(state.rows).toEqual([{ key: "user", versions: [{ at: 2, value: "new" }] }]);
});

test("the size of the history is limited only by commands that set maxHistory", () => {
  const [limited, unlimited] = [createShard(), createShard()];
  for (let at = 1; at <= 20; at++) {
    const writes = [{ key: "k", value: String(at).padEnd(1_000) }];
    limited.commit(at, writes, { maxHistory: 3_500 });
    unlimited.commit(at, writes);
  }
  expect(limited.state.rows[0].versions.map(({ at }) => at)).toEqual([17, 18, 19, 20]);
  expect(limited.read(16)).toEqual({ type: "old" });
  expect(limited.read(17)).toEqual(unlimited.read(17));
  expect(unlimited.state.rows[0].versions).toHaveLength(20);
});

test("a row with a long history is moved in a page that fits into a request", () => {
  const { state, commit } = createShard();
  for (let at = 1; at <= 100; at++) commit(at, [{ key: "k", value: String(at).padEnd(20_000) }]);
  // `leaving` returns rows for a move to another shard. `trims` lets it omit old versions.
  const page = apply.leaving(state, { type: "leaving", ...ALL, trims: true });
  expect(page).toMatchObject({
    oldest: 98,
    rows: [{ versions: [98, 99, 100].map((at) => ({ at })) }],
  });
});

test("a snapshot whose versions did not move with their range is retried", async () => {
  const { client, until } = virtualCluster({ seed: 1, isolation: "snapshot" });
  const db = client();
  const put = (value: string) => db.transaction((tx) => tx.put("a", value.repeat(40_000)));
  await until(put("1"));
  const retries: string[] = [];
  const value = db.transaction(
    async (tx) => {
      await tx.get("z");
      if (retries.length === 0) await put("2").then(() => db.move("", 1));
      return (await tx.get("a"))?.[0];
    },
    { onRetry: (reason) => retries.push(reason) },
  );
  expect([await until(value), retries]).toEqual(["2", ["old"]]);
});
