// What an array asks of the files that are its disks. Tests put others under it, which fail and lose what was not synced.
import { type FileHandle, open } from "node:fs/promises";
import { dirname } from "node:path";
import { requireSupportedPlatform } from "../runtime/platform.ts";
import { realFiles, writeFully } from "../runtime/wal/real-files.ts";

export interface Disk {
  read(offset: number, length: number): Promise<Uint8Array>;
  write(bytes: Uint8Array, offset: number): Promise<void>;
  /** What was written before is on disk. */
  sync(): Promise<void>;
  close(): Promise<void>;
}

export interface Disks {
  /** An empty file, also where there was one. Its name is on disk. */
  create(path: string): Promise<Disk>;
  /** Nothing if there is no such file. */
  open(path: string): Promise<Disk | undefined>;
}

export const fileDisks: Disks = {
  create: async (path) => {
    requireSupportedPlatform("RAID over files");
    const handle = await open(path, "w+");
    await realFiles.syncFolder(dirname(path));
    return wrapFileHandle(handle);
  },
  open: async (path) => {
    try {
      return wrapFileHandle(await open(path, "r+"));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
      throw error;
    }
  },
};

/** What was never written reads as zeros. */
const wrapFileHandle = (handle: FileHandle): Disk => ({
  read: async (offset, length) => {
    const bytes = Buffer.alloc(length);
    for (let done = 0; done < length; ) {
      const { bytesRead } = await handle.read(bytes, done, length - done, offset + done);
      if (bytesRead === 0) break;
      done += bytesRead;
    }
    return bytes;
  },
  write: (bytes, offset) => writeFully(handle, bytes, offset),
  sync: () => handle.datasync(),
  close: () => handle.close(),
});
