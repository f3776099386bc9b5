import { randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Lsn } from "../core.ts";
import { appendRun, isRunHistory, type RunHistory } from "../starts.ts";
import { realFiles } from "../wal/real-files.ts";
import { replaceFile } from "../wal/replace-file.ts";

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
