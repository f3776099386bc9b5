// Zeros that are written ahead of the frames. `crash.large.test.ts` stops such a log at every call.
import { expect, test } from "vitest";
import { FakeDisk } from "./fake-disk.ts";
import { DIRECTORY, History, openOn } from "./workload.ts";

const AHEAD = { segmentBytes: 2_000, aheadBytes: 500 };

const written = async (count: number, options = AHEAD) => {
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

test("most frames leave the length of the file as it is, and closing cuts the zeros off", async () => {
  const [ahead, plain] = [await written(12), await written(12, { ...AHEAD, aheadBytes: 0 })];
  expect([ahead.lengths.size, plain.lengths.size]).toEqual([2, 12]);
  expect(await ahead.length()).toBeGreaterThan(await plain.length());
  await ahead.log.close();
  expect((await openOn(ahead.disk.restarted())).torn).toBeUndefined();
});

test.for([AHEAD, {}])(
  "after a kill all segments open with %o; only unexpected zeros are reported",
  async (options) => {
    const { disk, log, records } = await written(3);
    const more = [1_900, 1].map((size) => new History().line(size));
    for (const record of more) {
      log.append([record]);
      await log.sync();
    }
    const { durable, torn } = await openOn(disk.restarted(), options);
    expect(durable.records).toEqual([...records, ...more]);
    expect(torn === undefined).toBe(options === AHEAD);
  },
);
