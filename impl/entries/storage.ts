// `quorate/storage`: atomic file replacement, and RAID arrays of files that survive losing one.
export {
  createRaid,
  openRaid,
  type Raid,
  RaidError,
  type RaidFiles,
  type RaidOptions,
} from "../storage/raid.ts";
export type { RaidLevel } from "../storage/raid-format.ts";
export { replaceFile } from "../storage/shadow-copy.ts";
