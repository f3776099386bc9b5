// Cuts the power at every disk call, then removes each disk in turn, and checks the invariant of
// specs/storage/raid/raid.ts. Each block must hold its last acknowledged value, or one that was
// being written.
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { Disks } from "../../../../impl/storage/disks.ts";
import { createRaid, openRaid, type Raid } from "../../../../impl/storage/raid/raid.ts";
import {
  countDataDisks,
  HEADER_BYTES,
  locateBlock,
  type RaidLevel,
  recoveryDisks,
} from "../../../../impl/storage/raid/raid-format.ts";
import * as spec from "../../../../specs/storage/raid/raid-layout.ts";
import { seededRandom } from "../../../support/seeded-random.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { FakeDisks } from "../fake-disks.ts";

/** Each row is a RAID level, the spec's name for its layout, and a number of disks. */
const LEVELS = [
  [1, "mirrored", 4],
  [4, "fixed-parity", 3],
  [5, "rotating-parity", 3],
] as const;

const BLOCKS = 6;
const blockSize = 32;
const filesOf = (disks: number) => ({
  disks: Array.from({ length: disks }, (_, i) => `disk${i}`),
  journal: "journal",
});
const contentOf = async (raid: Raid) => {
  const blocks: string[] = [];
  for (let block = 0; block < BLOCKS; block++)
    blocks.push(Buffer.from(await raid.read(block)).toString("hex"));
  return blocks;
};
const filled = (value: number) => Buffer.alloc(blockSize, value);

/** Runs writes until the power fails at call `point`. Returns the blocks that are wrong afterwards. */
const crashAt = async (
  level: RaidLevel,
  disks: number,
  point: number,
  {
    losesFirst = false,
    journal = true,
  }: { readonly losesFirst?: boolean; readonly journal?: boolean } = {},
) => {
  const files = filesOf(disks);
  const choose = seededRandom(point * 31 + disks);
  /** With `journal: false`, writes to the journal are dropped. */
  const wrapDisks = (fake: FakeDisks): Disks => ({
    create: (path) => fake.create(path),
    open: async (path) => {
      const disk = await fake.open(path);
      return path === "journal" && disk && !journal ? { ...disk, write: async () => {} } : disk;
    },
  });

  // Create the array. With `losesFirst`, it loses a disk before any write.
  const first = new FakeDisks();
  await (
    await createRaid({ ...files, level, blocks: BLOCKS, blockSize }, wrapDisks(first))
  ).close();
  const fake = losesFirst ? first.powerFailed(choose, "disk1") : first;
  fake.calls = 0;
  fake.dieAt = point;

  // Write until the power fails, and track the values that each block may hold.
  const allowed = Array.from({ length: BLOCKS }, () => new Set([filled(0).toString("hex")]));
  const work = async () => {
    const raid = await openRaid(files, wrapDisks(fake));
    const write = async (block: number, value: number) => {
      allowed[block].add(filled(value).toString("hex"));
      await raid.write(block, filled(value));
      allowed[block] = new Set([filled(value).toString("hex")]);
    };
    await write(0, 0x11);
    await write(3, 0x22);
    await write(1, 0x33);
    await write(0, 0x44);
    await Promise.all([raid.rebuild(), write(5, 0x77), write(2, 0x88)]);
    return "done" as const;
  };
  const ended = await Promise.race([work(), fake.died]);

  // After recovery, every block must hold an allowed value.
  const violations: string[] = [];
  const surviving = fake.powerFailed(choose);
  const raid = await openRaid(files, wrapDisks(surviving));
  const content = await contentOf(raid);
  for (const [block, found] of content.entries())
    if (!allowed[block].has(found)) violations.push(`block ${block} after the crash`);
  await raid.rebuild();
  await raid.close();

  // The same content must be readable without any one disk.
  for (const lost of files.disks) {
    const degraded = await openRaid(files, wrapDisks(surviving.powerFailed(choose, lost)));
    expect(degraded.lost).toBe(lost);
    for (const [block, found] of (await contentOf(degraded)).entries())
      if (found !== content[block]) violations.push(`block ${block} without ${lost}`);
  }
  return { ended, violations };
};

describe.each(LEVELS)("RAID %i", (level, layout, disks) => {
  test("the block layout matches the spec", () => {
    const data = countDataDisks(level, disks);
    expect(spec.disksNeeded(layout, data)).toBe(disks);
    for (let block = 0; block < 40; block++)
      expect(locateBlock(level, disks, block)).toEqual(spec.placeOf(layout, data, block));
    for (let disk = 0; disk < disks; disk++)
      expect(recoveryDisks(level, disks, disk)).toEqual(spec.othersOf(layout, data, disk));
  });

  test.each([false, true])(
    "a crash at any call loses nothing, with a disk lost before: %s",
    async (losesFirst) => {
      // Crash one call later each time, until the workload finishes first.
      let points = 0;
      for (let ended = ""; ended !== "done"; points++) {
        const result = await crashAt(level, disks, points, { losesFirst });
        expect(result.violations, `at call ${points}`).toEqual([]);
        ended = result.ended;
      }
      expect(points).toBeGreaterThan(30);
    },
  );

  test("without the journal, a crash can leave a stripe from which a lost disk is rebuilt with wrong data", async () => {
    const violations: string[] = [];
    for (let point = 0; point < 30; point++)
      violations.push(...(await crashAt(level, disks, point, { journal: false })).violations);
    expect(violations).not.toEqual([]);
  });
});

test("a disk that fails while the array is in use is left out, and does not come back with old data", async () => {
  const fake = new FakeDisks();
  const files = filesOf(3);
  const raid = await createRaid({ ...files, level: 5, blocks: BLOCKS, blockSize }, fake);
  await raid.write(0, filled(1));
  fake.broken.add("disk0");
  await raid.write(0, filled(2));
  expect([raid.lost, await contentOf(raid)]).toEqual([
    "disk0",
    [filled(2), ...Array(5).fill(filled(0))].map((each) => each.toString("hex")),
  ]);

  // disk0 works again, but it has missed a write.
  fake.broken.clear();
  const reopened = await openRaid(files, fake);
  expect([reopened.lost, Buffer.from(await reopened.read(0))]).toEqual(["disk0", filled(2)]);

  // A second failure is one too many.
  fake.broken.add("disk1");
  await expect(reopened.write(1, filled(3))).rejects.toThrow(
    "disk1 failed, and disk0 is already lost",
  );
});

test("a deleted disk file is rebuilt with the same contents", async () => {
  const folder = temporaryFolder();
  const files = {
    disks: ["a", "b", "c"].map((name) => join(folder, name)),
    journal: join(folder, "journal"),
  };
  const raid = await createRaid({ ...files, level: 5, blocks: 10 });
  for (let block = 0; block < 10; block++)
    await raid.write(block, Buffer.alloc(4096, `block ${block} `));
  await raid.close();

  // Delete disk b. Its blocks can still be read, and are rebuilt byte for byte.
  const before = readFileSync(files.disks[1]).subarray(HEADER_BYTES);
  rmSync(files.disks[1]);
  const degraded = await openRaid(files);
  expect(Buffer.from(await degraded.read(7)).toString()).toMatch(/^block 7 block 7 /);
  await degraded.rebuild();
  expect(degraded.lost).toBeUndefined();
  await degraded.close();
  expect(readFileSync(files.disks[1]).subarray(HEADER_BYTES).equals(before)).toBe(true);

  // The array can neither be created again nor be opened without two disks.
  await expect(createRaid({ ...files, level: 5, blocks: 10 })).rejects.toThrow(
    /a exists: open the array with openRaid, or use other files$/,
  );
  for (const path of files.disks.slice(1)) rmSync(path);
  await expect(openRaid(files)).rejects.toThrow(
    /b and .*c are lost, but the array survives the loss of only one disk$/,
  );
});

describe("at the end of a rebuild", () => {
  /**
   * Rebuilds the first disk of a one-stripe array. Calls `meanwhile` at the first write of a block
   * or a header.
   */
  const rebuildWith = async (
    trigger: "block" | "header",
    meanwhile: (raid: Raid) => Promise<void>,
    { failingWrite = 0 } = {},
  ) => {
    const fake = new FakeDisks();
    const original = await createRaid({ ...filesOf(3), level: 4, blocks: 2, blockSize }, fake);
    await original.write(0, filled(1));
    fake.files.delete("disk0");

    // Intercept the writes to the replacement disk.
    let concurrentCall: Promise<void> | undefined;
    let writes = 0;
    const create: Disks["create"] = async (path) => {
      const disk = await fake.create(path);
      const write: typeof disk.write = async (bytes, offset) => {
        if (++writes === failingWrite) throw new Error("EIO");
        const kind = bytes.length === blockSize ? "block" : "header";
        if (kind === trigger) concurrentCall ??= meanwhile(raid);
        await disk.write(bytes, offset);
      };
      return { ...disk, write };
    };
    const raid = await openRaid(filesOf(3), { create, open: (path) => fake.open(path) });
    const outcomes = [await raid.rebuild().catch(String), await concurrentCall?.catch(String)];
    return { outcomes, lost: raid.lost, value: (await raid.read(0))[0] };
  };

  test("a disk that misses a write stays lost", async () => {
    const result = await rebuildWith("block", (raid) => raid.write(0, filled(2)), {
      failingWrite: 2,
    });
    expect(result).toEqual({
      outcomes: [expect.stringContaining("failed again during the rebuild"), undefined],
      lost: "disk0",
      value: 2,
    });
  });

  test("a second rebuild does not empty the disk", async () => {
    expect(await rebuildWith("header", (raid) => raid.rebuild())).toEqual({
      outcomes: [undefined, undefined],
      lost: undefined,
      value: 1,
    });
  });
});

test("a write stores exactly the given bytes, or changes nothing", async () => {
  const folder = temporaryFolder();
  const [journal, ...disks] = ["journal", "a", "b"].map((name) => join(folder, name));
  const raid = await createRaid({ level: 1, blocks: 1, blockSize: 2, journal, disks });
  await raid.write(0, [1, 2] as never);
  for (const content of ["ab", [1, 256], new Uint16Array([300, 400]), undefined])
    await expect(raid.write(0, content as never)).rejects.toMatchObject({ name: "RaidError" });
  expect([...(await raid.read(0))]).toEqual([1, 2]);
  expect(raid.lost).toBeUndefined();
  await raid.close();
});
