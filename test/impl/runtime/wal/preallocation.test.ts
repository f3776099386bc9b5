// The write-ahead log can extend its files (segments) with `aheadBytes` of zeros before it needs
// the space. On opening, `torn` reports unexpected bytes after the last record. `FakeDisk` is an
// in-memory file system, and `openOn` opens the log on it. `line(n)` makes a record of size n.
import { expect, test } from "vitest";
import { FakeDisk } from "./fake-disk.ts";
import { DIRECTORY, History, openOn } from "./workload.ts";

const PREALLOCATING = { segmentBytes: 2_000, aheadBytes: 500 };

const writeRecords = async (count: number, options = PREALLOCATING) => {
  const [disk, history] = [new FakeDisk(), new History()];
  const { log } = await openOn(disk, { ...options, initialise: true });
  const length = async () =>
    (await disk.files.read(`${DIRECTORY}/segment-0000000000000001.wal`))!.length;
  const lengths = new Set<number>();
  for (let i = 0; i < count; i++) {
    log.append([history.line(10)]);
    await log.sync();
    lengths.add(await length());
  }
  return { disk, log, records: history.appended, lengths, length };
};

test("with preallocation most writes do not grow the file, and close() trims the zeros", async () => {
  const [ahead, plain] = [
    await writeRecords(12),
    await writeRecords(12, { ...PREALLOCATING, aheadBytes: 0 }),
  ];
  expect([ahead.lengths.size, plain.lengths.size]).toEqual([2, 12]);
  expect(await ahead.length()).toBeGreaterThan(await plain.length());
  await ahead.log.close();
  expect((await openOn(ahead.disk.restarted())).torn).toBeUndefined();
});

test.for([PREALLOCATING, {}])(
  "after a kill all segments open with %o; only unexpected zeros are reported",
  async (options) => {
    const { disk, log, records } = await writeRecords(3);
    const more = [1_900, 1].map((size) => new History().line(size));
    for (const record of more) {
      log.append([record]);
      await log.sync();
    }
    const { durable, torn } = await openOn(disk.restarted(), options);
    expect(durable.records).toEqual([...records, ...more]);
    // Trailing zeros count as torn only if the log is reopened without preallocation.
    expect(torn === undefined).toBe(options === PREALLOCATING);
  },
);
