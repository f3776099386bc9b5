// `quorate/storage`: files that are replaced as a whole, and arrays of files of which any one can be lost.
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
