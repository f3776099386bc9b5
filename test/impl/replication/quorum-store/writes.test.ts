// A node remembers its latest writes to recognize retries: at least as many as the limit, and at
// most twice as many. The table has a young and an old generation. When the young one is full, it
// replaces the old one.
import { expect, test } from "vitest";
import {
  findWrite,
  listWrites,
  replayWrites,
  toWriteRecord,
  type Write,
  withWrite,
} from "../../../../impl/replication/quorum-store/writes.ts";
import { parseVersion } from "./test-node.ts";

const MAX_WRITES = 3;
const write = (seq: number, session = "s"): Write => ({
  session,
  seq,
  version: parseVersion(`${seq}:a.1.${seq}`),
  digest: "d",
  lsn: 0,
  isStored: false,
});
const tableOf = (writes: readonly Write[], limit: number) => {
  let table = replayWrites([], limit);
  for (const entry of writes) table = withWrite(table, entry, limit);
  return table;
};
/** The table after writes 1 to `count` of session "s". */
const createTable = (count: number) => {
  const writes = Array.from({ length: count }, (_, i) => write(i + 1));
  return tableOf(writes, MAX_WRITES);
};
const listSequenceNumbers = (count: number) => listWrites(createTable(count)).map(({ seq }) => seq);

test.each([
  [0, []],
  [3, [1, 2, 3]],
  [4, [1, 2, 3, 4]],
  [6, [1, 2, 3, 4, 5, 6]],
  [7, [4, 5, 6, 7]],
])("after %i writes with a limit of 3, listWrites returns %j", (count, seqs) => {
  expect(listSequenceNumbers(count).sort()).toEqual(seqs);
});

test("findWrite looks up a write by session and sequence number", () => {
  const writes = withWrite(createTable(4), write(1, "t"), MAX_WRITES);
  expect(findWrite(writes, { session: "s", seq: 1 })).toEqual(write(1));
  expect(findWrite(writes, { session: "t", seq: 1 })).toEqual(write(1, "t"));
  expect(findWrite(writes, { session: "t", seq: 2 })).toBe(undefined);
});

test("withWrite replaces an existing entry without changing its input", () => {
  const before = createTable(2);
  const updated = withWrite(before, { ...write(1), isStored: true }, MAX_WRITES);
  expect(findWrite(updated, write(1))?.isStored).toBe(true);
  expect(findWrite(before, write(1))?.isStored).toBe(false);
  expect(updated.sizes).toEqual({ young: 2, old: 0 });
});

test("replayWrites restores the table from its records", () => {
  const writes = createTable(7);
  expect(replayWrites(listWrites(writes).map(toWriteRecord), MAX_WRITES)).toEqual(writes);
});

test("the table keeps the latest writes of interleaved sessions", () => {
  const entries = Array.from({ length: 100 }, (_, i) => [write(i + 1), write(i + 1, "t")]).flat();
  const writes = tableOf(entries, 60);
  // Of 200 writes in generations of 60, the last 80 remain: numbers 61 to 100 of both sessions.
  const isKnown = ({ seq }: Write) => seq > 60;
  expect(entries.filter((entry) => findWrite(writes, entry))).toEqual(entries.filter(isKnown));
  expect(listWrites(writes)).toHaveLength(80);
  expect(writes.sizes).toEqual({ young: 20, old: 60 });
});
