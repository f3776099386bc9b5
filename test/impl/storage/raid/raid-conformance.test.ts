// Checks random runs of a RAID array against the spec at each sync, with power failures, lost disks
// and rebuilds. A block is one byte, 0 or 1.
//
// An observation names the spec action that a step `does` (a list gives alternatives, and "stutter"
// is none) and the state `after` it. `follow` throws if the spec does not allow the run.
// `expectCoverage` compares the parts of the spec that were exercised with a golden file.

import { expect, test } from "vitest";
import type { Disk, Disks } from "../../../../impl/storage/disks.ts";
import { createRaid, openRaid } from "../../../../impl/storage/raid/raid.ts";
import { HEADER_BYTES } from "../../../../impl/storage/raid/raid-format.ts";
import { type Observation, unobserved } from "../../../../specs/language/index.ts";
import { fixed, mirrored, rotating } from "../../../../specs/storage/raid/raid.instances.ts";
import { isLarge, listSeeds, seedCount } from "../../../large.ts";
import { expectCoverage } from "../../../spec-coverage.ts";
import { seededRandom } from "../../../support/seeded-random.ts";
import { listFixedSeeds } from "../../kit/fixed-seeds.ts";
import type { Choose } from "../../runtime/wal/fake-disk.ts";
import { FakeDisks } from "../fake-disks.ts";
import { createSpecObserver } from "../spec-observer.ts";

type RaidObservation = Observation<typeof fixed.spec>;
type DiskOverride = (disk: Disk, path: string) => Partial<Disk>;

const LEVELS = [
  { level: 1, target: mirrored, blocks: 2 },
  { level: 4, target: fixed, blocks: 4 },
  { level: 5, target: rotating, blocks: 4 },
] as const;
type Level = (typeof LEVELS)[number];

const overrideDisks = (disks: Disks, override: DiskOverride): Disks => {
  const wrap = (disk: Disk, path: string) => ({ ...disk, ...override(disk, path) });
  return {
    create: (path) => disks.create(path).then((disk) => wrap(disk, path)),
    open: (path) => disks.open(path).then((disk) => disk && wrap(disk, path)),
  };
};

/** Returns the observations of one random run. `choose(n)` draws an integer below n. */
const recordRun = async ({ level, target, blocks }: Level, choose: Choose, bug: DiskOverride) => {
  const files = {
    disks: target.spec.state.disk.keys.values.map((d) => `disk${d}`),
    journal: "journal",
  };
  const run: [string, RaidObservation][] = [];
  let fake = new FakeDisks();
  await createRaid({ ...files, level, blocks, blockSize: 1 }, fake);
  let lost: number | undefined;

  const observe = (
    name: string,
    does: RaidObservation["does"],
    more: RaidObservation["after"] = {},
  ): void => {
    // The spec replaces a lost disk at once, and writes to it. The array leaves it out until it is rebuilt.
    const disk = files.disks.map((path, d) => {
      if (d === lost) return unobserved;
      const bytes = [...fake.files.get(path)!.onDisk.subarray(HEADER_BYTES, HEADER_BYTES + blocks)];
      return { bit: (stripe: number) => bytes[stripe] === 1, lost: [] };
    });
    run.push([name, { does, after: { disk: (d) => disk[d], ...more } }]);
  };
  const observeSyncs: DiskOverride = (disk, path) => ({
    sync: () =>
      disk.sync().then(() => observe(`sync ${path}`, path === files.journal ? "begin" : "stutter")),
  });
  const open = () => openRaid(files, overrideDisks(overrideDisks(fake, observeSyncs), bug));
  let raid = await open();

  const loseOne = (): void => {
    if (lost !== undefined) return;
    lost = choose(files.disks.length);
    fake.broken.add(files.disks[lost]);
    observe("a disk fails", { action: "fail", args: { d: lost } });
  };
  const recover = async (): Promise<void> => {
    const { broken } = fake;
    fake = fake.powerFailed(choose);
    // The journal may have reached the disk without a sync.
    observe("the power fails", ["stutter", "crash", "begin"]);
    for (const path of broken) fake.broken.add(path);
    if (choose(2) === 1) loseOne();
    for (const path of fake.broken) fake.files.delete(path);
    raid = await open();
    if (raid.lost === undefined) lost = undefined;
    observe("opened", ["stutter", "end"], { write: { block: null } });
  };
  const flipBlock = async (): Promise<void> => {
    const block = choose(blocks);
    const [old] = await raid.read(block);
    await raid.write(block, Uint8Array.of(1 - old));
    observe(`written ${block}`, "end", { history: { written: { [block]: old === 0 } } });
  };
  const rebuild = async (): Promise<void> => {
    if (raid.lost === undefined) return;
    await raid.rebuild();
    lost = undefined;
    observe("rebuilt", "stutter");
  };

  // Each round may lose a disk. It then writes or rebuilds, with a power failure set for a random
  // disk call, and finally reads all blocks.
  for (let round = 0; round < 12; round++) {
    if (choose(4) === 0) loseOne();
    fake.dieAt = fake.calls + choose(14);
    const use = async (): Promise<void> => {
      const operations = [flipBlock, flipBlock, rebuild];
      await operations[choose(operations.length)]();
    };
    if (await Promise.race([use(), fake.died])) await recover();
    fake.dieAt = Number.POSITIVE_INFINITY;
    const read = await Promise.all(Array.from({ length: blocks }, (_, block) => raid.read(block)));
    observe("all are read", "stutter", { history: { written: (block) => read[block][0] === 1 } });
  }
  return run;
};

const checkRuns = async (
  level: Level,
  seeds: readonly number[],
  bug: DiskOverride = () => ({}),
) => {
  const { follow, missed, reports } = createSpecObserver(level.target, {
    // The spec may take up to four of these steps between two observations.
    hidden: ["writeDisk", "rebuild"],
    maxHidden: 4,
    eager: true,
  });
  for (const seed of seeds) follow(await recordRun(level, seededRandom(seed), bug));
  return { missed: [...missed], reports };
};

test.each(LEVELS)("RAID $level conforms to the spec and takes every action", async (level) => {
  const seeds = isLarge ? listSeeds(seedCount(10)) : listFixedSeeds(2);
  const { missed, reports } = await checkRuns(level, seeds);
  expect(missed).toEqual([]);
  if (!isLarge && level === LEVELS.at(-1)) expectCoverage("raid", level.target, reports);
});

const noop = async () => {};
const bugs: Record<string, DiskOverride> = {
  "the journal is not synced": (_, path) => (path === "journal" ? { sync: noop } : {}),
  "the journal is not read": (_, path) =>
    path === "journal" ? { read: async (_, length) => new Uint8Array(length) } : {},
  "a disk gets headers, but no blocks": (disk, path) =>
    path === "disk2"
      ? {
          write: (bytes, offset) => (offset < HEADER_BYTES ? disk.write(bytes, offset) : noop()),
        }
      : {},
};

test.each(Object.entries(bugs))("the array diverges from the spec if %s", (_, bug) =>
  expect(checkRuns(LEVELS[2], listFixedSeeds(50), bug)).rejects.toThrow("diverges"),
);
