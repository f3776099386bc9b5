// A cluster's origin tells a restored cluster from the one that was backed up, even if both have the
// same names. Nodes of different origins refuse each other. A cluster that was never restored has
// none, and its nodes have no such file.
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { isMatching, P } from "ts-pattern";
import { replaceFile } from "../wal/files.ts";
import { LogError } from "../wal/log-error.ts";
import { realFiles } from "../wal/real-files.ts";
import type { Origin } from "./hello.ts";

/** The name starts with a dot, because the log rejects any other unknown file in its folder. */
export const ORIGIN_FILE = ".origin.json";

/** The content of the file while a restore is writing the log. */
export const UNFINISHED_RESTORE = '{"format":1,"unfinished":true}\n';

export const describeUnfinishedRestore = (data: string): string =>
  `The restore into ${data} has not finished. If it was interrupted, delete the folder and restore again.`;

const isOriginFile = isMatching({ format: 1, origin: P.union(P.string, null) });

/** @throws LogError if the file is damaged, or a restore was interrupted. */
export const readOrigin = (data: string): Origin => {
  const file = join(data, ORIGIN_FILE);
  let text: string;
  try {
    text = readFileSync(file, "utf8");
  } catch (error) {
    // If the folder itself is unusable, the log reports that.
    const { code = "" } = error as NodeJS.ErrnoException;
    if (["ENOENT", "ENOTDIR", "EACCES"].includes(code)) return undefined;
    throw error;
  }
  try {
    const json: unknown = JSON.parse(text);
    if (isOriginFile(json)) return json.origin;
  } catch {
    // Invalid JSON gets the same error as JSON of the wrong shape.
  }
  throw new LogError(
    "corrupt",
    UNFINISHED_RESTORE.startsWith(text)
      ? describeUnfinishedRestore(data)
      : `${file} is damaged. Copy it from another node of the cluster.`,
    { file },
  );
};

export const writeOrigin = async (data: string, origin: Origin): Promise<void> => {
  if (origin === undefined) {
    rmSync(join(data, ORIGIN_FILE), { force: true });
    return realFiles.syncFolder(data);
  }
  const text = `${JSON.stringify({ format: 1, origin })}\n`;
  await replaceFile(realFiles, data, ORIGIN_FILE, Buffer.from(text));
};
