import { constants, write } from "node:fs";
import { type FileHandle, mkdir, open, readdir, rename, stat, unlink } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { promisify } from "node:util";
import type { Files, OpenFile } from "./files.ts";

/** What it takes: of a file system, or of a test. */
export interface FolderOperations {
  exists(folder: string): Promise<boolean>;
  make(folder: string): Promise<void>;
  /** May be refused with EACCES or EPERM where whoever made the folder lets others only pass through. */
  sync(folder: string): Promise<void>;
}

/**
 * The folder is there when done, with those above it, and on disk. Each is on disk before the next is made in it: so an attempt that
 * was interrupted leaves at most the lowest that is there not on disk, and the next attempt sees to that.
 */
export const makeFolder = async (folder: string, folders: FolderOperations): Promise<void> => {
  const path = resolve(folder);
  const above = dirname(path);
  if (above === path) return;
  const isNew = !(await folders.exists(path));
  if (isNew) {
    await makeFolder(above, folders);
    await folders.make(path);
  }
  // A folder is an entry in the one above it, which is what has to reach the disk.
  await folders.sync(above).catch((error: NodeJS.ErrnoException) => {
    if (isNew || !["EACCES", "EPERM"].includes(error.code ?? "")) throw error;
  });
};

const { O_CREAT, O_DSYNC, O_RDWR, O_TRUNC, O_WRONLY } = constants;
const FLAGS = { new: O_WRONLY | O_CREAT | O_TRUNC, existing: O_RDWR };

/**
 * On Linux a write to a file opened with O_DSYNC is a write and an fdatasync in one call (open(2)), which saves a trip to the thread pool.
 * On macOS it stops short of the disk.
 */
const WRITES_SYNC = process.platform === "linux";
const writeAt = promisify(write);

/** The file system of this machine. */
export const realFiles: Files = {
  list: (folder) => undefinedIfMissing(readdir(folder)),
  read: (path) => undefinedIfMissing(readWhole(path)),
  open: async (path, how) => wrapHandle(await open(path, FLAGS[how] | (WRITES_SYNC ? O_DSYNC : 0))),
  rename,
  remove: unlink,
  syncFolder: async (folder) => {
    const handle = await open(folder, "r");
    try {
      await handle.sync();
    } finally {
      await handle.close();
    }
  },
  makeFolder: (folder) =>
    makeFolder(folder, {
      exists: async (path) => (await undefinedIfMissing(stat(path))) !== undefined,
      // Another process may make it at the same time.
      make: async (path) => void (await mkdir(path, { recursive: true })),
      sync: realFiles.syncFolder,
    }),
};

/** In pieces, since Node reads at most 2 GiB at a time. */
export const readWhole = async (path: string, mostBytes = 2 ** 30): Promise<Uint8Array> => {
  const handle = await open(path, "r");
  try {
    const { size } = await handle.stat();
    const bytes = Buffer.allocUnsafeSlow(size);
    let done = 0;
    while (done < size) {
      const { bytesRead } = await handle.read(bytes, done, Math.min(size - done, mostBytes), done);
      if (bytesRead === 0) break;
      done += bytesRead;
    }
    return bytes.subarray(0, done);
  } finally {
    await handle.close();
  }
};

/** One call may write only a part, for example when the disk is nearly full. Then the next call reports why. */
export const writeFully = async (
  handle: FileHandle,
  bytes: Uint8Array,
  offset: number,
): Promise<void> => {
  for (let done = 0; done < bytes.length; ) {
    const { bytesWritten } = await writeAt(
      handle.fd,
      bytes,
      done,
      bytes.length - done,
      offset + done,
    );
    if (bytesWritten === 0)
      throw new Error(
        `nothing of ${bytes.length - done} bytes could be written at byte ${offset + done}`,
      );
    done += bytesWritten;
  }
};

const wrapHandle = (handle: FileHandle): OpenFile => {
  /** At first the file may hold what another process wrote and never synced. */
  let isSynced = false;
  return {
    write: async (bytes, offset) => {
      isSynced &&= WRITES_SYNC;
      await writeFully(handle, bytes, offset);
    },
    truncate: (size) => {
      isSynced = false;
      return handle.truncate(size);
    },
    // On macOS libuv asks for F_FULLFSYNC here, since fdatasync there stops short of the disk.
    sync: async () => {
      if (!isSynced) await handle.datasync();
      isSynced = true;
    },
    close: () => handle.close(),
  };
};

const undefinedIfMissing = <T>(found: Promise<T>): Promise<T | undefined> =>
  found.catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return undefined;
    throw error;
  });
