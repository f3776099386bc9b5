// Replaces a file atomically, as in specs/storage/shadow-copy.ts: write a temporary file, sync it,
// rename it over the original, and sync the folder.
import { realpathSync } from "node:fs";
import { chmod, stat, writeFile } from "node:fs/promises";
import { basename, dirname, resolve } from "node:path";
import { requireSupportedPlatform } from "../runtime/platform.ts";
import type { Files } from "../runtime/wal/files.ts";
import { replaceFile as replaceIn, UNFINISHED_SUFFIX } from "../runtime/wal/files.ts";
import { realFiles } from "../runtime/wal/real-files.ts";

/** The latest save of each file. Saves are queued, because they share one temporary file. */
const pendingSaves = new Map<string, Promise<void>>();

/**
 * Replaces a file's content atomically, and resolves once the new content is durable. Readers, and
 * a crash at any point, see either the old content or the new. Only one process at a time may
 * replace a given file.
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

/** Keeps a symlink by replacing its target. It is synchronous, to keep saves in call order. */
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

/** Gives the temporary file the original's mode first, so that the content is never exposed. */
const copyPermissions = async (path: string): Promise<void> => {
  const old = await stat(path).catch(() => undefined);
  if (old === undefined) return;
  const mode = old.mode & 0o777;
  await writeFile(path + UNFINISHED_SUFFIX, "", { mode });
  await chmod(path + UNFINISHED_SUFFIX, mode);
};
