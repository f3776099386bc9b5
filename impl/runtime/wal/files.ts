// The file system operations that the log needs. Tests substitute a file system that loses, tears
// and reorders unsynced writes.

import { join } from "node:path";

export interface Files {
  /** Returns the names in a folder, or undefined if it does not exist. */
  list(folder: string): Promise<readonly string[] | undefined>;
  /** Returns the contents of a file, or undefined if it does not exist. */
  read(path: string): Promise<Uint8Array | undefined>;
  /** Opens a file for writing. `new` creates it, or empties it if it exists. */
  open(path: string, how: "new" | "existing"): Promise<OpenFile>;
  /** Renames atomically. The change is durable once the folder is synced. */
  rename(from: string, to: string): Promise<void>;
  /** Durable once the folder is synced. */
  remove(path: string): Promise<void>;
  /** Makes all creations, renames and removals in the folder durable. */
  syncFolder(folder: string): Promise<void>;
  /**
   * Creates a folder and its parents durably. It syncs an existing one too, whose creator may have
   * been interrupted.
   */
  makeFolder(folder: string): Promise<void>;
  /** Keeps other users from a folder and its entries. What is created here is private already. */
  restrictToOwner?(folder: string): Promise<void>;
  /** Returns the bytes that can still be written to the folder's disk. */
  freeBytes?(folder: string): Promise<number>;
}

export interface OpenFile {
  /** Writes all the bytes, extending the file if needed. They are not durable before `sync`. */
  write(bytes: Uint8Array, offset: number): Promise<void>;
  truncate(size: number): Promise<void>;
  /** Makes the data and the size durable (fdatasync). After an error, they may never become so. */
  sync(): Promise<void>;
  close(): Promise<void>;
}

/** Marks a file that is still being written. Opening the log deletes such files. */
export const UNFINISHED_SUFFIX = ".unfinished";

/** Replaces a file atomically and durably. After a crash it has either the old or the new bytes. */
export const replaceFile = async (
  files: Files,
  directory: string,
  name: string,
  bytes: Uint8Array,
): Promise<void> => {
  const unfinished = join(directory, name + UNFINISHED_SUFFIX);
  const file = await files.open(unfinished, "new");
  try {
    await file.write(bytes, 0);
    await file.sync();
  } finally {
    await file.close();
  }
  await files.rename(unfinished, join(directory, name));
  await files.syncFolder(directory);
};
