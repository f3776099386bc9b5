// Replaces a file as a whole, as specs/storage/shadow-copy.ts says: new content in a second file, synced, renamed, folder synced.
import { realpathSync } from "node:fs";
import { chmod, stat, writeFile } from "node:fs/promises";
import { basename, dirname, resolve } from "node:path";
import { requireSupportedPlatform } from "../runtime/platform.ts";
import type { Files } from "../runtime/wal/files.ts";
import { replaceFile as replaceIn, UNFINISHED_SUFFIX } from "../runtime/wal/files.ts";
import { realFiles } from "../runtime/wal/real-files.ts";

/** The latest save of each file that is being written. Two at once would write to the same second file. */
const pendingSaves = new Map<string, Promise<void>>();

/**
 * When the promise is fulfilled, the new content is on disk. Whenever the machine or the process stops before, the file has either
 * its old content or the new one, and so it looks to readers. One process at a time may replace a file.
 */
export const replaceFile = async (path: string, content: string | Uint8Array): Promise<void> => {
  requireSupportedPlatform("replaceFile");
  const target = resolveSymlinks(path);
  const save = (pendingSaves.get(target) ?? Promise.resolve())
    .catch(() => {})
    .then(async () => {
      await copyPermissions(target);
      await saveAs(realFiles, target, content);
    });
  pendingSaves.set(target, save);
  try {
    await save;
  } finally {
    if (pendingSaves.get(target) === save) pendingSaves.delete(target);
  }
};

/** A link stays, and the file that it leads to is replaced. At once, so that saves keep the order in which they were asked for. */
const resolveSymlinks = (path: string): string => {
  try {
    return realpathSync(path);
  } catch {
    return resolve(path);
  }
};

export const saveAs = (files: Files, path: string, content: string | Uint8Array): Promise<void> =>
  replaceIn(
    files,
    dirname(path),
    basename(path),
    typeof content === "string" ? Buffer.from(content) : content,
  );

/** Whoever could not read the old content cannot read the new one, not even while it is being written. */
const copyPermissions = async (path: string): Promise<void> => {
  const old = await stat(path).catch(() => undefined);
  if (old === undefined) return;
  const mode = old.mode & 0o777;
  await writeFile(path + UNFINISHED_SUFFIX, "", { mode });
  await chmod(path + UNFINISHED_SUFFIX, mode);
};
