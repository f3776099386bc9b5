// The disk interface under a RAID array, and its implementation with files. Tests substitute disks
// that fail and that lose unsynced writes.

import { type FileHandle, open } from "node:fs/promises";
import { dirname } from "node:path";
import { requireSupportedPlatform } from "../runtime/platform.ts";
import { PRIVATE_FILE_MODE, restrictToOwner } from "../runtime/wal/private-files.ts";
import { realFiles, syncData, writeFully } from "../runtime/wal/real-files.ts";

export interface Disk {
  read(offset: number, length: number): Promise<Uint8Array>;
  write(bytes: Uint8Array, offset: number): Promise<void>;
  /** Makes all earlier writes durable. */
  sync(): Promise<void>;
  close(): Promise<void>;
}

export interface Disks {
  /** Creates an empty file, replacing any existing one, and makes its directory entry durable. */
  create(path: string): Promise<Disk>;
  /** Resolves to undefined if the file does not exist. */
  open(path: string): Promise<Disk | undefined>;
}

export const fileDisks: Disks = {
  create: async (path) => {
    requireSupportedPlatform("RAID over files");
    await restrictToOwner(path);
    const handle = await open(path, "w+", PRIVATE_FILE_MODE);
    await realFiles.syncFolder(dirname(path));
    return wrapFileHandle(handle);
  },
  open: async (path) => {
    try {
      await restrictToOwner(path);
      return wrapFileHandle(await open(path, "r+"));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
      throw error;
    }
  },
};

/** Bytes that were never written read as zeros. */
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
  sync: () => syncData(handle),
  close: () => handle.close(),
});
