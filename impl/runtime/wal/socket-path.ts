// Reaches a Unix socket whose path is too long for a socket address, which Node may cut short.
import { type FileHandle, mkdtemp, open, realpath, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";

/** A socket's path may have 103 bytes on macOS, and 107 on Linux. */
const MAX_SOCKET_PATH_BYTES = 103;

const fits = (path: string): boolean => Buffer.byteLength(path) <= MAX_SOCKET_PATH_BYTES;

/** On Linux, an open folder has a short path under /proc/self/fd, however long its own is. */
export const openIfPathTooLong = async (
  folder: string,
  name: string,
): Promise<FileHandle | undefined> =>
  process.platform === "linux" && !fits(join(folder, name)) ? open(folder, "r") : undefined;

/** Calls `use` with a path to the socket that is short enough, and is valid until `use` ends. */
export const withShortPath = async <T>(
  path: string,
  use: (shortPath: string) => Promise<T>,
): Promise<T> => {
  if (fits(path)) return use(path);
  const [folder, name] = [dirname(path), basename(path)];
  const handle = await openIfPathTooLong(folder, name);
  if (handle) return use(`/proc/self/fd/${handle.fd}/${name}`).finally(() => handle.close());

  const parent = fits(join(tmpdir(), "quorate-XXXXXX/link", name)) ? tmpdir() : "/tmp";
  // Only its owner can write to this new folder, so no other user can redirect the link.
  const privateFolder = await mkdtemp(join(parent, "quorate-"));
  try {
    await symlink(await realpath(folder), join(privateFolder, "link"));
    return await use(join(privateFolder, "link", name));
  } finally {
    await rm(privateFolder, { recursive: true, force: true });
  }
};
