// Opening a log can replace records that are no longer needed, to free their space.
import { expect, test } from "vitest";
import { seededRandom } from "../../../support/seeded-random.ts";
import { FakeDisk, type Faults } from "./fake-disk.ts";
import { type Line, openOn } from "./workload.ts";

const lines = [1, 2, 3, 4, 5, 6].map(
  (number): Line => ({ type: "line", number, text: "x".repeat(150) }),
);
const shortened = lines.map((line) =>
  [4, 5].includes(line.number) ? { ...line, text: "" } : line,
);
const options = { findReplacements: () => new Map([3, 4].map((at) => [at, shortened[at]])) };

/** Returns a disk with a segment for each record. */
const createDisk = async (fault?: Faults): Promise<FakeDisk> => {
  const disk = new FakeDisk();
  const { log } = await openOn(disk, { initialise: true, segmentBytes: 200 });
  log.append(lines);
  await log.close();
  return disk.restarted(fault);
};

const readRecords = async (disk: FakeDisk) => (await openOn(disk)).durable.records;

test("replaced records keep their numbers, and the log continues after them", async () => {
  const disk = await createDisk();
  const { log, durable } = await openOn(disk, options);
  expect(durable).toEqual({ lsn: 6, records: shortened });
  expect(disk.paths().filter((path) => path.includes("segment"))).toHaveLength(4);
  log.append([lines[0]]);
  expect(await log.sync()).toBe(7);
  expect(await readRecords(disk.powerFailed(() => 0))).toEqual([...shortened, lines[0]]);
});

test("a power failure at any disk call leaves the old records or the new ones", async () => {
  const outcomes = new Set<string>();
  for (let call = 0, hasDied = true; hasDied; call++)
    for (let seed = 0; seed < 8; seed++) {
      const disk = await createDisk((at) => (at === call ? "die" : undefined));
      hasDied = (await Promise.race([openOn(disk, options), disk.died])) === "died";
      const after = disk.powerFailed(seededRandom(seed));
      if (after.paths().some((path) => path.endsWith(".rewritten"))) outcomes.add("interrupted");
      const records = await readRecords(after);
      expect([lines, shortened]).toContainEqual(records);
      expect(after.paths().filter((path) => /\.wal\./.test(path))).toEqual([]);
      outcomes.add(records[3].text === "" ? "new" : "old");
    }
  expect([...outcomes].sort()).toEqual(["interrupted", "new", "old"]);
});

test("the log opens unchanged if the disk has no room for the copy", async () => {
  const disk = await createDisk((_, kind, path) =>
    kind === "write" && path.endsWith(".unfinished") ? { error: "ENOSPC" } : undefined,
  );
  const before = disk.paths();
  expect((await openOn(disk, options)).durable.records).toEqual(lines);
  expect(disk.paths()).toEqual(before);
});
