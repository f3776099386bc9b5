import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Lsn, NodeId } from "../core.ts";
import { appendRun, isRunHistory, type RunHistory } from "../run-history.ts";
import { replaceFile } from "../wal/files.ts";
import { realFiles } from "../wal/real-files.ts";

// How far the logs of a cluster's nodes are known to have been on disk, this node's own included. A log that ends before that was cut,
// or is an older copy, and has forgotten what its node promised. Kept beside the log, and written without waiting for the disk: what
// is lost of it makes the check less strict, never wrong.

export interface LogProgress {
  /** 0 where nothing is known of this incarnation. */
  of(incarnation: string): Lsn;
  /** The run that wrote that record, if the node told. */
  writer(incarnation: string): string | undefined;
  note(node: NodeId, incarnation: string, lsn: Lsn, writer?: string): void;
  /** What was noted is written, as far as the disk takes it. */
  written(): Promise<void>;
}

/** A log has its folder to itself, but for what begins with a dot. */
const PROGRESS_FILE = ".reached.json";

type ProgressEntries = Readonly<
  Record<NodeId, readonly [incarnation: string, lsn: Lsn, writer?: string]>
>;

export const openLogProgress = (data: string): LogProgress => {
  const file = join(data, PROGRESS_FILE);
  const known = new Map(Object.entries(readProgress(file)));
  const entryOf = (incarnation: string) => [...known.values()].find(([one]) => one === incarnation);
  const of = (incarnation: string): Lsn => entryOf(incarnation)?.[1] ?? 0;
  let isNew = false;
  let writing: Promise<void> | undefined;
  /** Not in one go with the node's work: a file system may hold up a rename until the disk has written other things. */
  const write = async (): Promise<void> => {
    while (isNew) {
      isNew = false;
      try {
        await writeFile(`${file}.new`, JSON.stringify(Object.fromEntries(known)));
        await rename(`${file}.new`, file);
      } catch {
        // A disk that is full or gone is for the log to report.
      }
    }
    writing = undefined;
  };
  return {
    of,
    writer: (incarnation) => entryOf(incarnation)?.[2],
    note: (node, incarnation, lsn, writer) => {
      if (lsn <= of(incarnation)) return;
      known.set(node, writer === undefined ? [incarnation, lsn] : [incarnation, lsn, writer]);
      isNew = true;
      writing ??= write();
    },
    written: async () => writing,
  };
};

const readProgress = (file: string): ProgressEntries => {
  try {
    const said: unknown = JSON.parse(readFileSync(file, "utf8"));
    return typeof said === "object" && said !== null && Object.values(said).every(isProgressEntry)
      ? (said as ProgressEntries)
      : {};
  } catch {
    return {};
  }
};

const isProgressEntry = (entry: unknown): boolean =>
  Array.isArray(entry) &&
  typeof entry[0] === "string" &&
  Number.isSafeInteger(entry[1]) &&
  typeof (entry[2] ?? "") === "string";

/** A log has its folder to itself, but for what begins with a dot. */
const RUN_HISTORY_FILE = ".starts.json";

/**
 * Adds this run to the node's starts. They are on disk before a peer hears of them: a run that is forgotten would make the log look
 * like a copy. So if they cannot be written there are none to tell.
 */
export const recordRun = async (data: string, lsn: Lsn): Promise<RunHistory | undefined> => {
  const starts = appendRun(
    await readRunHistory(join(data, RUN_HISTORY_FILE)),
    randomBytes(6).toString("base64url"),
    lsn,
  );
  try {
    await replaceFile(realFiles, data, RUN_HISTORY_FILE, Buffer.from(JSON.stringify(starts)));
    return starts;
  } catch {
    // A disk that is full or gone is for the log to report.
    return undefined;
  }
};

const readRunHistory = async (file: string): Promise<RunHistory> => {
  try {
    const said: unknown = JSON.parse(await readFile(file, "utf8"));
    return isRunHistory(said) ? said : [];
  } catch {
    return [];
  }
};
