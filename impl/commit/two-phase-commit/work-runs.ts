// Gives each run of a store, from a start to the next, a random id for the names of its work.
//
// A store aborts prepared work of which its log has no record, because a crash during `prepare`
// leaves none. But an older copy of its folder has no record of the original's later work either,
// and that may have committed. So each id is saved before its first use, and a store finishes only
// the work of the runs that its own folder lists.
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { readSettings, SettingsError, writeSettings } from "../../runtime/server/settings.ts";

const RUNS_FILE = ".work.json";

/** Work that stays prepared during more starts than this needs an operator. */
const MAX_RUNS = 10_000;

/** Returns the ids of the runs so far, oldest first. */
export const readWorkRuns = (data: string): string[] =>
  readSettings(join(data, RUNS_FILE))?.runs?.split(" ") ?? [];

/** Adds a run, and returns all. Call this only while the open log locks the folder. */
export const beginWorkRun = (data: string): string[] => {
  const runs = [...readWorkRuns(data), randomBytes(4).toString("hex")].slice(-MAX_RUNS);
  writeSettings(join(data, RUNS_FILE), { runs: runs.join(" ") });
  return runs;
};

/** Without its resource manager, a store would acknowledge commits that nobody carries out. */
export const requireNoWorkRuns = (data: string): void => {
  if (readWorkRuns(data).length === 0) return;
  throw new SettingsError(
    `resource: the store in ${data} has run with a resource manager, whose prepared work would never be finished. ` +
      `Start it from its program, with the option resource. To do without one for good, wait until it lists no prepared work, and then delete ${join(data, RUNS_FILE)}.`,
  );
};
