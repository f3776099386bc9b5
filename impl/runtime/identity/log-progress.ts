// Two small files beside the log, which help to detect a log that was truncated or restored from a
// backup. Such a log has lost promises that its node made.
//
// One file holds how far each node's log is known to have been durable, including this node's. It
// is written without a sync, since losing an update only makes the check less strict. The other
// holds this node's run history (see ../run-history.ts).

import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Lsn, NodeId } from "../core.ts";
import { appendRun, isRunHistory, type RunHistory } from "../run-history.ts";
import { replaceFile } from "../wal/files.ts";
import { PRIVATE_FILE_MODE } from "../wal/private-files.ts";
import { realFiles } from "../wal/real-files.ts";

/** The highest durable record that is known of each incarnation. */
export interface LogProgress {
  /** Returns 0 for an unknown incarnation. */
  of(incarnation: string): Lsn;
  /** Returns the run that wrote that record, if the node reported it. */
  writer(incarnation: string): string | undefined;
  note(node: NodeId, incarnation: string, lsn: Lsn, writer?: string): void;
  /** Drops the entry of a node that has left the cluster. The next update writes that. */
  forget(node: NodeId): void;
  /** Resolves when all updates have been written, or have failed to be. */
  written(): Promise<void>;
}

/** The name starts with a dot, because the log rejects any other unknown file in its folder. */
const PROGRESS_FILE = ".reached.json";

type ProgressEntries = Readonly<
  Record<NodeId, readonly [incarnation: string, lsn: Lsn, writer?: string]>
>;

export const openLogProgress = (data: string): LogProgress => {
  const file = join(data, PROGRESS_FILE);
  const known = new Map(Object.entries(readProgress(file)));
  const findEntry = (incarnation: string) => [...known.values()].find(([id]) => id === incarnation);
  const of = (incarnation: string): Lsn => findEntry(incarnation)?.[1] ?? 0;
  let isDirty = false;
  let writing: Promise<void> | undefined;
  /** Asynchronous, because a file system may block a rename until it has written other data. */
  const write = async (): Promise<void> => {
    while (isDirty) {
      isDirty = false;
      try {
        await writeFile(`${file}.new`, JSON.stringify(Object.fromEntries(known)), {
          mode: PRIVATE_FILE_MODE,
        });
        await rename(`${file}.new`, file);
      } catch {
        // The log reports a disk that is full or missing.
      }
    }
    writing = undefined;
  };
  return {
    of,
    writer: (incarnation) => findEntry(incarnation)?.[2],
    note: (node, incarnation, lsn, writer) => {
      if (lsn <= of(incarnation)) return;
      known.set(node, writer === undefined ? [incarnation, lsn] : [incarnation, lsn, writer]);
      isDirty = true;
      writing ??= write();
    },
    forget: (node) => void known.delete(node),
    written: async () => writing,
  };
};

const readProgress = (file: string): ProgressEntries => {
  try {
    const json: unknown = JSON.parse(readFileSync(file, "utf8"));
    return typeof json === "object" && json !== null && Object.values(json).every(isProgressEntry)
      ? (json as ProgressEntries)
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

const RUN_HISTORY_FILE = ".starts.json";

/**
 * Adds this run to the node's history, and returns the history once it is on disk. Peers must not
 * learn of a run that could be forgotten, or the log would later look like a copy. So this returns
 * undefined if the write fails.
 */
export const recordRun = async (data: string, lsn: Lsn): Promise<RunHistory | undefined> => {
  const history = appendRun(
    await readRunHistory(join(data, RUN_HISTORY_FILE)),
    randomBytes(6).toString("base64url"),
    lsn,
  );
  try {
    await replaceFile(realFiles, data, RUN_HISTORY_FILE, Buffer.from(JSON.stringify(history)));
    return history;
  } catch {
    // The log reports a disk that is full or missing.
    return undefined;
  }
};

const readRunHistory = async (file: string): Promise<RunHistory> => {
  try {
    const json: unknown = JSON.parse(await readFile(file, "utf8"));
    return isRunHistory(json) ? json : [];
  } catch {
    return [];
  }
};
