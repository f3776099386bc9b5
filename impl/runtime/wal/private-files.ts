// Keeps stored data from the other users of the machine.
import { chmod, readdir, stat } from "node:fs/promises";
import { join } from "node:path";

export const PRIVATE_FILE_MODE = 0o600;
export const PRIVATE_FOLDER_MODE = 0o700;

const GROUP_AND_OTHERS = 0o077;
const ALL_MODE_BITS = 0o7777;
/** Marks a folder that all users share, such as /tmp. */
const STICKY = 0o1000;

/**
 * Only the owner may change a mode. Whoever else can write there was given that right on purpose, as
 * for a volume that Kubernetes shares with a group. Some file systems have no modes at all.
 */
const TOLERATED_ERRORS = ["EPERM", "EACCES", "ENOTSUP", "ENOSYS", "EROFS", "ENOENT"];

/** Takes all rights to a file or a folder from its group and from others. A device keeps its mode. */
export const restrictToOwner = async (path: string): Promise<void> => {
  try {
    const stats = await stat(path);
    const isOwnData = stats.isFile() || (stats.isDirectory() && !(stats.mode & STICKY));
    if (isOwnData && stats.mode & GROUP_AND_OTHERS)
      await chmod(path, stats.mode & ALL_MODE_BITS & ~GROUP_AND_OTHERS);
  } catch (error) {
    if (!TOLERATED_ERRORS.includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
  }
};

/** Restricts a folder and its entries, which matters if the folder belongs to another user. */
export const restrictFolderToOwner = async (folder: string): Promise<void> => {
  await restrictToOwner(folder);
  for (const entry of await readdir(folder, { withFileTypes: true }))
    if (!entry.isSymbolicLink()) await restrictToOwner(join(folder, entry.name));
};
