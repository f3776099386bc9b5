// A bad page of the disk must cost only its own cell, and must not let outdated cells pass.
import { expect, test } from "vitest";
import {
  type CellStoreOptions,
  createStoreOn,
  openStoreOn,
} from "../../../../impl/storage/cell-store/cell-store.ts";
import { FakeDisk } from "../../runtime/wal/fake-disk.ts";
import { CELLS_PATH, createEnvironment, FOLDER } from "./fake-environment.ts";

const PAGE_BYTES = 4_096;
const ALLOW = { allowDamagedCells: true };
const DAMAGES = ["zeroed", "unreadable"] as const;

/** Creates a store that has crashed. Cell 0 is on disk, and cell 1 only in the log. */
const createCrashedStore = async () => {
  const running = new FakeDisk();
  const store = await createStoreOn(createEnvironment(running), FOLDER, { cells: 30 });
  const emptyCell = Buffer.from((await running.files.read(CELLS_PATH))!).subarray(0, PAGE_BYTES);
  await store.transaction(({ write }) => write(0, "kept"));
  await store.checkpoint();
  await store.transaction(({ write }) => write(1, "logged"));
  const environment = createEnvironment(running.powerFailed(() => 0));
  await store.close();

  const file = (await environment.disks.open(CELLS_PATH))!;
  const badOffsets: number[] = [];
  const read: typeof file.read = async (offset, length) => {
    if (badOffsets.some((bad) => offset <= bad && bad < offset + length))
      throw Object.assign(new Error("bad sector"), { code: "EIO" });
    return file.read(offset, length);
  };
  const disks = {
    ...environment.disks,
    open: async () => ({ ...file, read, close: async () => {} }),
  };
  return {
    readCells: async (cells: number[], options: CellStoreOptions = {}) => {
      const opened = await openStoreOn({ ...environment, disks }, FOLDER, options);
      return opened.transaction(({ read }) => Promise.all(cells.map(read))).finally(opened.close);
    },
    damage: async (cell: number, how: (typeof DAMAGES)[number]) => {
      if (how === "unreadable") badOffsets.push(cell * PAGE_BYTES);
      else await file.write(Buffer.alloc(PAGE_BYTES), cell * PAGE_BYTES);
    },
    makeReadable: () => badOffsets.splice(0),
    revertFirstCell: () => file.write(emptyCell, 0),
  };
};

test.each(DAMAGES)("a cell that is %s is named, and the others can be read", async (how) => {
  const { readCells, damage } = await createCrashedStore();
  for (const cell of [1, 7]) await damage(cell, how);
  await expect(readCells([0])).rejects.toThrow(/damaged in cell 7, .*allowDamagedCells/);
  expect(await readCells([0, 1, 8], ALLOW)).toEqual(["kept", "logged", ""]);
  await expect(readCells([7], ALLOW)).rejects.toThrow(/wrong checksum|bad sector/);
  // Closing took a checkpoint, which has not approved the cells.
  await expect(readCells([0])).rejects.toMatchObject({ code: "corrupt" });
});

test.each(DAMAGES)("a cell that is %s needs no option if the log has its value", async (how) => {
  const { readCells, damage } = await createCrashedStore();
  await damage(1, how);
  expect(await readCells([0, 1])).toEqual(["kept", "logged"]);
});

test("a store needs the option no longer once its page can be read again", async () => {
  const { readCells, damage, makeReadable } = await createCrashedStore();
  await damage(7, "unreadable");
  await readCells([0], ALLOW);
  makeReadable();
  expect(await readCells([0, 1, 7])).toEqual(["kept", "logged", ""]);
});

test("allowDamagedCells does not excuse an outdated cell in an undamaged store", async () => {
  const { readCells, revertFirstCell } = await createCrashedStore();
  await revertFirstCell();
  await expect(readCells([0], ALLOW)).rejects.toThrow("do not belong together");
});

test("the error lists only the first of many damaged cells", async () => {
  const { readCells, damage } = await createCrashedStore();
  for (let cell = 2; cell < 30; cell++) await damage(cell, "zeroed");
  await expect(readCells([0])).rejects.toThrow(/cells 2, 3, .*, 21 and 8 more,/);
});
