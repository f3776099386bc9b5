// What must not change while a node's log lasts, though no record of the log says it: kept beside the log when it is first used.
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isMatching, P } from "ts-pattern";
import type { NodeId } from "../core.ts";

/** By the name of the option, its text and what would come of another. */
export type FixedSettings = Readonly<
  Record<`--${string}`, { readonly value: string; readonly why: string }>
>;

/** Where a majority of the nodes decides. */
export const fixedPeers = (nodes: readonly NodeId[]): FixedSettings => ({
  "--peers": {
    value: [...nodes].sort().join(),
    why: "What a majority of those has stored need not be known to a majority of these.",
  },
});

/** The node was started with other settings before, or nobody knows with which. */
export class SettingsError extends Error {
  override readonly name = "SettingsError";
  /** As the command line calls it. */
  readonly option: string | undefined;

  constructor(message: string, option?: string) {
    super(message);
    this.option = option;
  }
}

/** A log has its folder to itself, but for what begins with a dot. */
const SETTINGS_FILE = ".settings.json";

const isSavedSettings = isMatching(P.record(P.string, P.string));

/** @throws SettingsError when the node was started with other settings before. */
export const requireSameSettings = (data: string, settings: FixedSettings): void => {
  const kept = readSettings(join(data, SETTINGS_FILE));
  for (const [option, { value, why }] of Object.entries(settings)) {
    const before = kept?.[option];
    if (before === undefined || before === value) continue;
    const found = `the node in ${data} ran with ${before} before, not with ${value}. ${why} Start it as before.`;
    throw new SettingsError(`${option.slice(2)}: ${found}`, option);
  }
};

/** Once the log is open, and so is this node's alone. */
export const saveSettings = (data: string, settings: FixedSettings): void => {
  const file = join(data, SETTINGS_FILE);
  if (readSettings(file) !== undefined) return;
  const values = Object.fromEntries(
    Object.entries(settings).map(([option, { value }]) => [option, value]),
  );
  writeFileSync(`${file}.new`, `${JSON.stringify(values, null, 2)}\n`, { flush: true });
  renameSync(`${file}.new`, file);
};

/** Starts a node with the settings that it had before. If they cannot be written, `stop` ends the node again. */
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

const readSettings = (file: string): Readonly<Record<string, string>> | undefined => {
  let text: string;
  try {
    text = readFileSync(file, "utf8");
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    // That there is a file where the folder should be is for the log to say.
    if (["ENOENT", "ENOTDIR"].includes(code)) return undefined;
    throw error;
  }
  try {
    const kept: unknown = JSON.parse(text);
    if (isSavedSettings(kept)) return kept;
  } catch {
    // What is no JSON is told like JSON of another shape.
  }
  throw new SettingsError(
    `${file} does not say how the node was started. Restore the file: starting the node differently could undo decisions`,
  );
};
