import fc from "fast-check";
import { expect, test } from "vitest";
import { raft } from "../../../impl/consensus/raft/raft.ts";
import { joinRecords, splitRecord } from "../../../impl/kit/fragments.ts";
import { createLogUpkeep, findAbandonedRecords } from "../../../impl/kit/log-upkeep.ts";
import { toReplayOrder } from "../../../impl/kit/restore-log.ts";
import type { Tagged } from "../../../impl/kit/schema.ts";
import { wrapCheckpoint } from "../../../impl/kit/streamed-checkpoint.ts";
import { keyValue } from "../../../impl/storage/key-value/key-value.ts";

const MIB = 2 ** 20;
const text = "x".repeat(2 * MIB);

/** A streamed checkpoint with writes in between, and with its last record in fragments. */
const streamed = (id: number): Tagged[] =>
  [
    ...wrapCheckpoint([
      [{ type: `part ${id}`, text } as Tagged, { type: `tail ${id}`, text } as Tagged],
    ]),
  ].flatMap((record, at) => [
    ...(at === 2 ? splitRecord(record, MIB) : [record]),
    { type: `write ${id}` },
  ]);

const fragmented = (id: number): Tagged[] =>
  splitRecord({ type: `whole ${id}`, text } as Tagged, MIB / 2);

const replaceAbandoned = (records: readonly Tagged[]): Tagged[] => {
  const replacements = findAbandonedRecords(records);
  return records.map((record, at) => replacements.get(at) ?? record);
};

const listTypes = (records: Iterable<Tagged>) => Array.from(records, ({ type }) => type);

test("a replay is the same without the abandoned records, wherever checkpoints were cut", () => {
  const attempt = fc.tuple(fc.constantFrom(streamed, fragmented), fc.nat(12), fc.boolean());
  fc.assert(
    fc.property(fc.array(attempt, { maxLength: 5 }), fc.nat(6), (attempts, discarded) => {
      let [full, freed]: Tagged[][] = [[], []];
      for (const [id, [create, length, frees]] of attempts.entries()) {
        const added = create(id).slice(id === 0 ? discarded : 0, length);
        full = [...full, ...added];
        freed = frees ? replaceAbandoned([...freed, ...added]) : [...freed, ...added];
      }
      expect(listTypes(joinRecords(freed))).toEqual(listTypes(joinRecords(full)));
      expect(listTypes(toReplayOrder(freed))).toEqual(listTypes(toReplayOrder(full)));
    }),
  );
});

test("all that interrupted checkpoints wrote is abandoned, and nothing of a complete one", () => {
  const complete = streamed(0);
  const cut = [...streamed(1).slice(0, -2), ...fragmented(2).slice(0, -1)];
  const records = [...complete, ...cut];
  const abandoned = findAbandonedRecords(records);
  const kept = records.filter((_, at) => !abandoned.has(at));
  expect(listTypes(kept)).toEqual(
    listTypes([...complete, ...cut.filter(({ type }) => type === "write 1")]),
  );
});

test("the text of snapshots and bundles leaves the heap, and reads the same", () => {
  const { prepareRecord } = createLogUpkeep(raft(keyValue), "data");
  const long = "€😀".padEnd(1_000, "x");
  const part = { type: "SnapshotPart", at: 0, text: long };
  const entry = { term: 1, bundle: long };
  const [, wrapped] = wrapCheckpoint([[part]]);
  for (const record of [wrapped, { type: "Bundles", entries: [{ term: 1 }, entry] }])
    prepareRecord?.(record);
  expect(Object.getOwnPropertyDescriptor(part, "text")).not.toHaveProperty("value");
  expect(Object.getOwnPropertyDescriptor(entry, "bundle")).not.toHaveProperty("value");
  expect([{ ...part }.text, { ...entry }.bundle]).toEqual([long, long]);
});
