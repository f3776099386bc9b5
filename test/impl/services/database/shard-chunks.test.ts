// A shard is the state machine that holds the rows and locks of some key ranges. Its snapshot is
// saved in chunks, between which it keeps applying commands. `take` and `close` start and stop
// serving a range, `prepare` locks a transaction's writes, and `decide` commits them.
import { expect, test } from "vitest";
import type { KeyValue } from "../../../../impl/services/database/schema.ts";
import { shard } from "../../../../impl/services/database/shard.ts";
import { shardChunks } from "../../../../impl/services/database/shard-chunks.ts";

const { apply } = shard;
const nameOf = (number: number): string => `0000000000000000.t${number}@0`;
const rowsOf = (count: number, value: string | null): KeyValue[] =>
  Array.from({ length: count }, (_, i) => ({ key: `k${i}`, value }));

test("a shard's chunks restore the state from when saving began, despite later commands", () => {
  const state = shard.initial();
  const prepare = (number: number, writes: KeyValue[]) => {
    const request = { transaction: nameOf(number), begins: true, snapshot: null, commits: null };
    apply.prepare(state, { type: "prepare", ...request, writes });
  };
  const decide = (at: number) =>
    apply.decide(state, { type: "decide", transaction: nameOf(at), at, shards: [1] });
  apply.take(state, { type: "take", from: "", until: null, epoch: 1, oldest: 1 });
  for (let at = 1; at <= 8; at++) {
    prepare(at, at === 1 ? rowsOf(2_000, "v") : rowsOf(1, String(at).repeat(60_000)));
    decide(at);
  }
  // One transaction holds many locks, one is queued behind it, and one has no writes.
  prepare(9, rowsOf(1_500, null));
  prepare(10, rowsOf(1, "queued"));
  prepare(11, []);
  const expected = JSON.stringify(state);

  const copy = shard.initial();
  for (const chunk of shardChunks.save(state)) {
    decide(9);
    apply.close(state, { type: "close", from: "z", until: null, epoch: 2 });
    const json = JSON.stringify(chunk);
    expect(json.length).toBeLessThan(200_000);
    shardChunks.load(copy, JSON.parse(json));
  }
  expect(JSON.stringify(copy)).toBe(expected);
  expect(JSON.stringify(state)).not.toBe(expected);
});
