// Stops a store at every call that changes the disk, and again at every call of its recovery.
import assert from "node:assert/strict";
import { expect, test } from "vitest";
import { createStoreOn, openStoreOn } from "../../../../impl/storage/cell-store/cell-store.ts";
import { isLarge } from "../../../large.ts";
import { seededRandom } from "../../../support/seeded-random.ts";
import { faultAt } from "../../runtime/wal/crash-points.ts";
import { FakeDisk, type Fault } from "../../runtime/wal/fake-disk.ts";
import {
  CELLS_PATH,
  createDiskWithStore,
  createEnvironment,
  endAtCrash,
  FOLDER,
  formatValue,
  LAYOUT,
} from "./fake-environment.ts";

/** This size makes the store take checkpoints and delete segments. */
const CHECKPOINT_BYTES = 700;
const ABORT = new Error("abort");

/** A crash in the write of a cell destroys that cell, even if its value was not to change. */
const openWithTornWrites = async (disk: FakeDisk, cacheCells: number) => {
  const environment = createEnvironment(disk);
  const open = async () => {
    const file = (await environment.disks.open(CELLS_PATH))!;
    const write: typeof file.write = async (bytes, offset) => {
      await file.write(Buffer.alloc(bytes.length, "?"), offset);
      await file.write(bytes, offset);
    };
    return { ...file, write };
  };
  const disks = { ...environment.disks, open };
  const options = { cacheCells, checkpointBytes: CHECKPOINT_BYTES };
  return endAtCrash(await openStoreOn({ ...environment, disks }, FOLDER, options), disk);
};

/** Keeps `allowed` equal to the values that the cells may have after a crash. */
const runWorkload = async (
  disk: FakeDisk,
  allowed: string[],
  cacheCells: number,
): Promise<void> => {
  const store = await openWithTornWrites(disk, cacheCells);
  for (const number of [1, 2, 3])
    try {
      await store.transaction(async ({ write }) => {
        for (const cell of [0, 1, 0]) await write(cell, formatValue(number));
        if (number === 2) throw ABORT;
        allowed.push(formatValue(number));
      });
      allowed.shift();
    } catch (error) {
      if (error === ABORT) continue;
      await expect(store.transaction(() => {})).rejects.toBe(error);
      await store.close();
      throw error;
    }
  await store.close();
};

const recoverAndCheck = async (
  disk: FakeDisk,
  allowed: string[],
  cacheCells: number,
): Promise<void> => {
  const store = await openWithTornWrites(disk, cacheCells);
  const values = await store.transaction(({ read }) => Promise.all([read(0), read(1)]));
  assert.equal(values[1], values[0]);
  assert(allowed.includes(values[0]), `a cell holds "${values[0]}", which is not in [${allowed}]`);
  // A value that somebody has read must stay.
  allowed.splice(0, allowed.length, values[0]);
  await store.close();
};

// A cache of one cell writes uncommitted values. With two, a checkpoint writes both before its sync.
test.each<[string, number, Fault, boolean]>([
  ["a power failure", 1, "die", true],
  ["a power failure", 2, "die", true],
  ["a kill", 1, "die", false],
  ["a kill", 2, "die", false],
  ["an error", 1, { error: "EIO" }, false],
  ["an error", 2, { error: "EIO" }, false],
])(
  "a store survives %s at any disk call with a cache of %i, and a power failure during or after its recovery",
  async (_, cacheCells, fault, losesPower) => {
    const empty = await createDiskWithStore();
    const complete = empty.powerFailed(() => 0);
    await runWorkload(complete, [""], cacheCells);
    expect(complete.calls.map(({ kind }) => kind)).toContain("remove");

    const crashAt = async (call: number, choose = seededRandom(call)) => {
      const allowed = [""];
      const disk = empty.powerFailed(choose, faultAt(call, fault));
      const ending = await Promise.race([
        runWorkload(disk, allowed, cacheCells).catch(({ code }) => code),
        disk.died,
      ]);
      expect(ending).toBe(fault === "die" ? "died" : "input-output");
      return { disk, allowed };
    };

    for (const first of complete.calls.keys()) {
      // A power failure copies the disk, so one crash serves all of its recoveries.
      const sharedCrash = losesPower ? await crashAt(first) : undefined;
      for (let second = 0, isRecovered = false; !isRecovered; second++) {
        const choose = seededRandom(first * 100 + second);
        const crash = sharedCrash ?? (await crashAt(first, choose));
        const allowed = [...crash.allowed];
        // To save time, CI interrupts only the recovery from a power failure.
        const dies = losesPower || isLarge ? faultAt(second, "die") : undefined;
        const next = losesPower ? crash.disk.powerFailed(choose, dies) : crash.disk.restarted(dies);
        isRecovered =
          (await Promise.race([recoverAndCheck(next, allowed, cacheCells), next.died])) !== "died";
        await recoverAndCheck(next.powerFailed(choose), allowed, cacheCells);
      }
    }
  },
);

test("after a power failure during its creation, a store exists or can be created", async () => {
  for (const call of (await createDiskWithStore()).calls.keys()) {
    const disk = new FakeDisk(faultAt(call, "die"));
    await Promise.race([createStoreOn(createEnvironment(disk), FOLDER, LAYOUT), disk.died]);
    const next = disk.powerFailed(seededRandom(call));
    await createStoreOn(createEnvironment(next), FOLDER, LAYOUT).then(
      (store) => store.close(),
      ({ code }) => expect(code).toBe("already-initialised"),
    );
    await recoverAndCheck(next, [""], 1);
  }
});

test("a checkpoint syncs the file of cells once", async () => {
  const disk = new FakeDisk();
  const store = await createStoreOn(createEnvironment(disk), FOLDER, { cells: 5 });
  await store.transaction(({ write }) => Promise.all([0, 1, 2].map((cell) => write(cell, "x"))));
  const before = disk.calls.length;
  await store.checkpoint();
  const calls = disk.calls.slice(before).filter(({ path }) => path === CELLS_PATH);
  expect(calls.map(({ kind }) => kind)).toEqual(["write", "write", "write", "sync"]);
  await store.close();
});
