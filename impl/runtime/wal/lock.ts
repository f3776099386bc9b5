// One process has a log open. Node has no flock, and a lock file with a process number in it lies when the number is used again,
// after a restart, and from container to container. So the holder listens on a Unix socket in the directory: whether it lives
// is asked of the kernel, by connecting, which closes the socket however the process ends, `kill -9` included.
//
// Who holds it is said by symbolic links in the lock folder, named 1, 2, 3, ..., each pointing to the socket of a process that held
// or holds the lock. Making a link is atomic and fails if the name is taken. The highest link's process holds the lock, if it lives.
// To take over, a process makes the next link. Of two that see the same dead holder, only one can make it. One that was so slow
// that the link it makes has been passed meanwhile sees a higher one, and withdraws. A dead socket never comes back to life, since
// its name is random. A link is removed only by the holder of a higher one, so numbers are not used twice.
//
// Limits: all processes must run on one kernel (not on two machines that share a network file system), and the file system must
// have sockets and symbolic links. Linux and macOS; not Windows.
import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import {
  type FileHandle,
  lstat,
  mkdir,
  open,
  readdir,
  readlink,
  symlink,
  unlink,
} from "node:fs/promises";
import { connect, createServer, type Server } from "node:net";
import { basename, join } from "node:path";
import { promisify } from "node:util";
import { LOCK_FOLDER } from "./directory.ts";
import { LogError } from "./log-error.ts";

/** `ps` reports whole seconds, and the clock may have been adjusted a little. */
const CLOCK_TOLERANCE_MS = 5_000;

/**
 * Whether the process that had this id at `timeMs` may still run. A process that started later has only reused the id.
 * If `ps` cannot tell, the answer is true.
 */
export const mayStillRun = async (pid: number, timeMs: number): Promise<boolean> => {
  if (!processExists(pid)) return false;
  try {
    const { stdout } = await promisify(execFile)(
      "/bin/ps",
      ["-o", "stat=", "-o", "lstart=", "-p", String(pid)],
      {
        env: { LC_ALL: "C", TZ: "UTC" },
      },
    );
    const [state, ...started] = stdout.trim().split(/\s+/);
    const isZombie = state.startsWith("Z");
    const startedLater = Date.parse(`${started.join(" ")} UTC`) > timeMs + CLOCK_TOLERANCE_MS;
    return !isZombie && !startedLater;
  } catch {
    return processExists(pid);
  }
};

const processExists = (pid: number): boolean => {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "ESRCH";
  }
};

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

export interface Lock {
  release(): Promise<void>;
}

/** Takes the lock of a log's directory, or throws a `LogError` that names the process that holds it. */
export const lockDirectory = async (directory: string): Promise<Lock> => {
  const folder = join(directory, LOCK_FOLDER);
  await mkdir(folder, { recursive: true });
  const listener = await openLockSocket(folder, `${process.pid}-${randomBytes(6).toString("hex")}`);
  try {
    await acquire(directory, folder, listener);
  } catch (error) {
    await listener.close();
    throw error;
  }
  // The link stays, so that the next number is a higher one.
  return { release: listener.close };
};

const acquire = async (
  directory: string,
  folder: string,
  { name, reach }: LockSocket,
): Promise<void> => {
  for (;;) {
    const links = await readLinks(folder);
    const newest = links.at(-1);
    if (newest && (await isListening(join(reach, newest.socket))))
      throw lockedError(directory, newest.socket);
    const number = (newest?.number ?? 0) + 1;
    if (!(await tryLink(name, join(folder, String(number))))) continue;
    const after = await readLinks(folder);
    if (after.at(-1)?.number === number) return removeAll(folder, links);
    await unlink(join(folder, String(number))).catch(() => {});
  }
};

interface Link {
  readonly number: number;
  /** The name of the socket it points to: the process number, and chance. */
  readonly socket: string;
}

/** In the order of their numbers. */
const readLinks = async (folder: string): Promise<Link[]> => {
  const links: Link[] = [];
  for (const entry of await readdir(folder)) {
    if (!/^[1-9]\d*$/.test(entry)) continue;
    // One that is gone by now was removed by the holder of a higher one.
    const socket = await readlink(join(folder, entry)).catch(ignoreMissing);
    if (socket !== undefined) links.push({ number: Number(entry), socket });
  }
  return links.sort((a, b) => a.number - b.number);
};

const ignoreMissing = (error: NodeJS.ErrnoException): undefined => {
  if (error.code !== "ENOENT") throw error;
};

const tryLink = async (target: string, path: string): Promise<boolean> => {
  try {
    await symlink(target, path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
};

const removeAll = async (folder: string, links: readonly Link[]): Promise<void> => {
  for (const { number, socket } of links) {
    await unlink(join(folder, socket)).catch(() => {});
    await unlink(join(folder, String(number))).catch(() => {});
  }
};

const lockedError = (directory: string, socket: string): LogError => {
  const pid = socket.split("-")[0];
  return new LogError(
    "locked",
    `Process ${pid} has the log in ${directory} open. Stop it first, or name another directory: two processes would destroy the log.`,
    { file: directory },
  );
};
