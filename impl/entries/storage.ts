// `quorate/storage`: files that are replaced as a whole, and arrays of files of which any one can be lost.
export {
  createRaid,
  openRaid,
  type Raid,
  type RaidFiles,
  type RaidOptions,
} from "../storage/raid.ts";
export { RaidError } from "../storage/raid-error.ts";
export type { RaidLevel } from "../storage/raid-layout.ts";
export { replaceFile } from "../storage/shadow-copy.ts";
