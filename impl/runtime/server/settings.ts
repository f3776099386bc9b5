// Settings that must stay the same for the life of a node's log, though no record contains them.
// They are saved beside the log at the first start, and compared at every later one.

import { closeSync, constants, openSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isMatching, P } from "ts-pattern";
import type { NodeId } from "../core.ts";
import type { FixedSettings } from "../fixed-settings.ts";
import { PRIVATE_FILE_MODE } from "../wal/private-files.ts";

export type { FixedSettings };

/** Fixes the set of nodes, for protocols that rely on majorities. */
export const fixedPeers = (nodes: readonly NodeId[]): FixedSettings => ({
  "--peers": {
    value: [...nodes].sort().join(),
    why: "A majority of the new nodes might not have what a majority of the old ones stored.",
  },
});

/** The settings differ from the saved ones, or the saved ones are unreadable. */
export class SettingsError extends Error {
  override readonly name = "SettingsError";
  /** The option's name on the command line. */
  readonly option: string | undefined;

  constructor(message: string, option?: string) {
    super(message);
    this.option = option;
  }
}

/** The name starts with a dot, because the log rejects any other unknown file in its folder. */
const SETTINGS_FILE = ".settings.json";

const isSavedSettings = isMatching(P.record(P.string, P.string));

/** @throws SettingsError when the node was started with other settings before. */
export const requireSameSettings = (data: string, settings: FixedSettings): void => {
  const saved = readSettings(join(data, SETTINGS_FILE));
  for (const [option, { value, why }] of Object.entries(settings)) {
    const previous = saved?.[option];
    if (previous === undefined || previous === value) continue;
    const problem = `the node in ${data} was previously started with ${previous}, not with ${value}. ${why} Start it with the previous value.`;
    throw new SettingsError(`${option.slice(2)}: ${problem}`, option);
  }
};

/** Saves the settings at the first start. Call this only while the open log locks the folder. */
export const saveSettings = (data: string, settings: FixedSettings): void => {
  const file = join(data, SETTINGS_FILE);
  const saved = readSettings(file);
  const added = Object.entries(settings).flatMap(([option, { value, isAddedIfMissing }]) =>
    saved === undefined || (isAddedIfMissing && !(option in saved)) ? [[option, value]] : [],
  );
  if (saved === undefined || added.length > 0)
    writeSettings(file, { ...saved, ...Object.fromEntries(added) });
};

/** Replaces a file of settings atomically. */
export const writeSettings = (file: string, values: Readonly<Record<string, string>>): void => {
  writeDurably(`${file}.new`, `${JSON.stringify(values, null, 2)}\n`);
  renameSync(`${file}.new`, file);
};

/** Node's permission model disables `fsyncSync`, so there the write itself must sync. */
const writeDurably = (path: string, text: string): void => {
  if (!process.permission)
    return writeFileSync(path, text, { flush: true, mode: PRIVATE_FILE_MODE });
  const { O_CREAT, O_SYNC, O_TRUNC, O_WRONLY } = constants;
  const file = openSync(path, O_WRONLY | O_CREAT | O_TRUNC | O_SYNC, PRIVATE_FILE_MODE);
  try {
    writeFileSync(file, text);
  } finally {
    closeSync(file);
  }
};

/** Returns the saved settings by option. @throws SettingsError if they are unreadable. */
export const readSavedSettings = (data: string): Readonly<Record<string, string>> =>
  readSettings(join(data, SETTINGS_FILE)) ?? {};

/** Checks the settings, starts the node, and saves them. If saving fails, it stops the node. */
export const withSettings = async <N>(
  data: string,
  settings: FixedSettings,
  start: () => Promise<N>,
  stop?: (node: N) => Promise<void>,
): Promise<N> => {
  requireSameSettings(data, settings);
  const node = await start();
  try {
    saveSettings(data, settings);
  } catch (error) {
    await stop?.(node);
    throw error;
  }
  return node;
};

/** Returns undefined if there is no such file. @throws SettingsError if it is unreadable. */
export const readSettings = (file: string): Readonly<Record<string, string>> | undefined => {
  let text: string;
  try {
    text = readFileSync(file, "utf8");
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    // If a file stands where the folder should be, the log reports that.
    if (["ENOENT", "ENOTDIR"].includes(code)) return undefined;
    if (code !== "EACCES") throw error;
    throw new SettingsError(
      `this user may not read ${file}. A data folder is for its owner alone, so run the node as that user, or hand the folder over with \`chown -R\``,
    );
  }
  try {
    const saved: unknown = JSON.parse(text);
    if (isSavedSettings(saved)) return saved;
  } catch {
    // Invalid JSON gets the same error as JSON of the wrong shape.
  }
  throw new SettingsError(
    `${file} is damaged, so the node's previous settings are unknown. Restore the file: starting the node with other settings could undo decisions`,
  );
};
