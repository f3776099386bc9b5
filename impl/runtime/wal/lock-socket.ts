import { type FileHandle, lstat, open } from "node:fs/promises";
import { connect, createServer, type Server } from "node:net";
import { basename, join } from "node:path";
import { LogError } from "./log-error.ts";
import { mayStillRun } from "./process-start.ts";

/** A socket that a process listens on until it ends. */
export interface LockSocket {
  readonly name: string;
  /** A path of the folder that is short enough to connect through. */
  readonly reach: string;
  close(): Promise<void>;
}

/** What a socket's path may have: 103 bytes on macOS, 107 on Linux. */
const MAX_SOCKET_PATH_BYTES = 103;

export const openLockSocket = async (folder: string, name: string): Promise<LockSocket> => {
  const handle = await openIfPathTooLong(folder, name);
  const reach = handle ? `/proc/self/fd/${handle.fd}` : folder;
  // Whoever connects wants to know only whether it can.
  const server = createServer((socket) => socket.on("error", () => {}).destroy());
  try {
    await listenAt(server, join(reach, name));
  } catch (error) {
    await handle?.close();
    throw error;
  }
  // The lock of an idle process must not keep it alive.
  server.unref();
  const close = async (): Promise<void> => {
    await new Promise<void>((resolve) => server.close(() => resolve()));
    await handle?.close();
  };
  return { name, reach, close };
};

/** Whether a process listens on this socket. The kernel knows, even if that process is stopped or busy. */
export const isListening = (path: string): Promise<boolean> =>
  new Promise((resolve, reject) => {
    const socket = connect(path);
    socket.on("connect", () => {
      socket.destroy();
      resolve(true);
    });
    socket.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "ENOENT") resolve(false);
      else if (error.code === "ECONNREFUSED")
        resolve(process.platform !== "linux" && ownerMayRun(path));
      // Too many connect at once.
      else if (error.code === "EAGAIN") resolve(true);
      else reject(error);
    });
  });

/**
 * On macOS, a socket whose backlog is full refuses a connection just as a dead one does, so a paused holder would look dead after
 * enough attempts. The socket's name starts with the id of its process, which can be asked for instead.
 */
const ownerMayRun = async (path: string): Promise<boolean> => {
  try {
    const { mtimeMs } = await lstat(path);
    return await mayStillRun(Number.parseInt(basename(path), 10), mtimeMs);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return false;
    throw error;
  }
};

/** On Linux, a folder that is open has a short path, however long its own is. */
const openIfPathTooLong = async (folder: string, name: string): Promise<FileHandle | undefined> => {
  const bytes = Buffer.byteLength(join(folder, name));
  if (bytes <= MAX_SOCKET_PATH_BYTES) return undefined;
  if (process.platform === "linux") return open(folder, "r");
  throw new LogError(
    "misuse",
    `${folder} has too long a path: with a socket's name in it, it has ${bytes} bytes, and a socket's may have ${MAX_SOCKET_PATH_BYTES}. Name ` +
      "a directory with a shorter path, or one relative to where the process runs.",
    { file: folder },
  );
};

const listenAt = (server: Server, path: string): Promise<void> =>
  new Promise((resolve, reject) => {
    server.once("error", reject);
    // Otherwise the primary of node:cluster would listen for its worker, with its own /proc/self and its own lifetime.
    server.listen({ path, exclusive: true }, () => {
      server.off("error", reject).on("error", () => {});
      resolve();
    });
  });
