// `quorate/storage`: atomic file replacement, a transactional store, and RAID arrays of files.
export { LogError } from "../runtime/wal/log-error.ts";
export {
  type CellStoreOptions,
  createCellStore,
  type NewCellStoreOptions,
  openCellStore,
} from "../storage/cell-store/cell-store.ts";
export type { CellStore, CellTransaction } from "../storage/cell-store/transactions.ts";
export {
  createRaid,
  openRaid,
  type Raid,
  RaidError,
  type RaidFiles,
  type RaidOptions,
} from "../storage/raid/raid.ts";
export type { RaidLevel } from "../storage/raid/raid-format.ts";
export { replaceFile } from "../storage/shadow-copy.ts";
