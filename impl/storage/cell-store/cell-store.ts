// A transactional store with undo and redo, on the write-ahead log of impl/runtime/wal/.
//
// Its folder holds the log in `log/`, and the file `cells` (cell-file.ts). Transactions change
// cells in a cache (cell-cache.ts). recovery-manager.ts has the protocol, and transactions.ts the
// calls that users make. This file creates and opens the files.

import { join } from "node:path";
import { listOptionNames, rejectUnknownOptions } from "../../runtime/unknown-options.ts";
import { LogError } from "../../runtime/wal/log-error.ts";
import { type LogOptions, type OpenedLog, openLog } from "../../runtime/wal/open-log.ts";
import { type Disk, type Disks, fileDisks } from "../disks.ts";
import { CellCache } from "./cell-cache.ts";
import { CellFile } from "./cell-file.ts";
import { type CellProtocol, type DigestMismatch, RecoveryManager } from "./recovery-manager.ts";
import { type CellStore, serveTransactions } from "./transactions.ts";

/** Options of `openCellStore`. They may differ each time that a store is opened. */
export interface CellStoreOptions {
  /** The number of cells that the cache keeps (default: 1,000). */
  readonly cacheCells?: number;
  /** The store takes a checkpoint when its log has about this size (default: 4 MiB). */
  readonly checkpointBytes?: number;
  /**
   * Opens a store that has lost cells, so that the others can be used (default: false). They cannot
   * be compared with the log then, so a copy of a running store may show half a transaction.
   */
  readonly allowDamagedCells?: boolean;
}

/** Options of `createCellStore`. The two sizes cannot be changed later. */
export interface NewCellStoreOptions extends CellStoreOptions {
  /** The number of cells, at most 2^24. */
  readonly cells: number;
  /** The greatest size of a value in bytes of UTF-8, at most 16 MiB (default: 4,000). */
  readonly cellBytes?: number;
}

// A program may open a store with the options with which it has created it.
const OPTION_NAMES = listOptionNames<NewCellStoreOptions>({
  cells: true,
  cellBytes: true,
  cacheCells: true,
  checkpointBytes: true,
  allowDamagedCells: true,
});

/** The log and the disk under a store. Tests replace them. */
export interface StoreEnvironment {
  openLog(directory: string, options: LogOptions): Promise<OpenedLog<CellProtocol>>;
  readonly disks: Disks;
}

const REAL_ENVIRONMENT: StoreEnvironment = { openLog, disks: fileDisks };

/** The version covers both the records and the file of cells. */
export const LOG_OWNER = { cluster: "local", node: "store", protocol: "cell-store", version: 1 };

const MAX_CELLS = 2 ** 24;
const MAX_CELL_BYTES = 2 ** 24;
const MAX_LISTED_CELLS = 20;

/** Creates a store of empty cells, and opens it. Rejects with a `LogError` if the folder has one. */
export const createCellStore = (folder: string, options: NewCellStoreOptions): Promise<CellStore> =>
  createStoreOn(REAL_ENVIRONMENT, folder, options);

/**
 * Opens a store, and recovers it if it was not closed. Rejects with a `LogError` if the folder has
 * no store, if the store is already open, or if its cells and its log do not belong together.
 */
export const openCellStore = (folder: string, options: CellStoreOptions = {}): Promise<CellStore> =>
  openStoreOn(REAL_ENVIRONMENT, folder, options);

/** A store exists once its first checkpoint is durable. Until then, its creation can start over. */
export const createStoreOn = async (
  environment: StoreEnvironment,
  folder: string,
  options: NewCellStoreOptions,
): Promise<CellStore> => {
  rejectUnknownOptions(options, OPTION_NAMES);
  const layout = {
    cells: requireSize("cells", options.cells, MAX_CELLS),
    cellBytes: requireSize("cellBytes", options.cellBytes ?? 4_000, MAX_CELL_BYTES),
  };
  const settings = resolveOptions(options);
  const { log } =
    (await openExistingLog(environment, folder, LOG_OWNER)) ??
    (await environment.openLog(join(folder, "log"), { ...LOG_OWNER, initialise: true }));
  try {
    if (log.lsn > 0)
      throw new LogError(
        "already-initialised",
        `${folder} already holds a store. Open it with openCellStore.`,
      );
    const disk = await environment.disks.create(join(folder, "cells"));
    const file = new CellFile(disk, layout, log.identity.incarnation);
    const digest = await file.format().finally(() => disk.close());
    log.append([{ type: "Checkpoint", layout, digest }]);
  } finally {
    await log.close();
  }
  return openStoreOn(environment, folder, settings);
};

export const openStoreOn = async (
  environment: StoreEnvironment,
  folder: string,
  options: CellStoreOptions,
): Promise<CellStore> => {
  rejectUnknownOptions(options, OPTION_NAMES);
  const { cacheCells, checkpointBytes, allowDamagedCells } = resolveOptions(options);
  const opened = await openExistingLog(environment, folder, {
    ...LOG_OWNER,
    segmentBytes: checkpointBytes,
  });
  let disk: Disk | undefined;
  const closeFiles = () => Promise.resolve(disk?.close()).finally(() => opened?.log.close());
  try {
    const checkpoint = opened?.durable.records.findLast((record) => record.type === "Checkpoint");
    if (opened === undefined || checkpoint === undefined)
      throw new LogError(
        "not-initialised",
        `${folder} holds no store. Check the path, or create one with createCellStore.`,
      );
    disk = await environment.disks.open(join(folder, "cells"));
    if (disk === undefined)
      throw new LogError(
        "corrupt",
        `${folder} has lost its file "cells". Restore the whole folder from a backup.`,
      );
    const { log, durable } = opened;
    const { layout } = checkpoint;
    const file = new CellFile(disk, layout, log.identity.incarnation);
    const cache = new CellCache(file, cacheCells, () => log.sync());
    const manager = new RecoveryManager(log, file, cache, layout);
    const records = durable.records.slice(durable.records.indexOf(checkpoint) + 1);
    const mismatch = await manager.recover(checkpoint, records);
    if (mismatch && !(allowDamagedCells && mismatch.lostCells.length > 0))
      throw new LogError("corrupt", describeMismatch(folder, mismatch));
    return serveTransactions({ folder, layout, cache, manager, checkpointBytes, closeFiles });
  } catch (error) {
    await closeFiles().catch(() => {});
    throw error;
  }
};

const describeMismatch = (folder: string, { lostCells }: DigestMismatch): string => {
  const restore =
    "Restore the whole folder from a backup that was taken while the store was closed.";
  if (lostCells.length === 0)
    return `The cells and the log in ${folder} do not belong together: they were copied at different times, or the disk has lost a write. ${restore}`;
  const listed = lostCells.slice(0, MAX_LISTED_CELLS).join(", ");
  const unlisted = lostCells.length - MAX_LISTED_CELLS;
  const cells = `${lostCells.length === 1 ? "cell" : "cells"} ${listed}${unlisted > 0 ? ` and ${unlisted} more` : ""}`;
  return `The store in ${folder} is damaged in ${cells}, so its other cells cannot be compared with the log. ${restore} Or, unless the folder is a copy of a running store, pass { allowDamagedCells: true } to use the other cells.`;
};

/** Resolves to undefined if the folder has neither a log nor cells. */
const openExistingLog = async (
  environment: StoreEnvironment,
  folder: string,
  options: LogOptions,
): Promise<OpenedLog<CellProtocol> | undefined> => {
  try {
    return await environment.openLog(join(folder, "log"), options);
  } catch (error) {
    if (!(error instanceof LogError && error.code === "not-initialised")) throw error;
  }
  const disk = await environment.disks.open(join(folder, "cells"));
  if (disk === undefined) return undefined;
  await disk.close();
  throw new LogError(
    "corrupt",
    `${folder} has a file "cells", but no log. Restore the whole folder from a backup, or choose another one.`,
  );
};

const resolveOptions = (options: CellStoreOptions): Required<CellStoreOptions> => ({
  cacheCells: requireSize("cacheCells", options.cacheCells ?? 1_000, MAX_CELLS),
  checkpointBytes: requireSize(
    "checkpointBytes",
    options.checkpointBytes ?? 4 * 2 ** 20,
    Number.MAX_SAFE_INTEGER,
  ),
  allowDamagedCells: options.allowDamagedCells === true,
});

const requireSize = (name: string, size: number, max: number): number => {
  if (Number.isInteger(size) && size >= 1 && size <= max) return size;
  throw new RangeError(`${name} must be a whole number from 1 to ${max}, got ${size}.`);
};
