// Moves a stale log aside, and starts a replacement log in its directory. Nothing is deleted.
//
// The old files go into a subfolder, because the directory itself may be a mount point. That
// subfolder gets its final name last, so the next start can finish an interrupted move.
import { basename, join } from "node:path";
import { type DirectoryListing, initialiseDirectory, listDirectory } from "./directory.ts";
import type { Files } from "./files.ts";
import { asLogError, LogError } from "./log-error.ts";
import {
  DISCARDED_FILE,
  IDENTITY_FILE,
  type LogOwner,
  PEERS_FILE,
  readIdentity,
  requireOwner,
} from "./metadata.ts";
import type { LogEnvironment } from "./open-log.ts";

const STAGING_FOLDER = ".old-unfinished";

/** Whether a crash interrupted `setAside`. Errors are left for `openLog` to report. */
export const isSetAsideUnfinished = async (
  directory: string,
  { files }: LogEnvironment,
): Promise<boolean> =>
  (await files.list(directory).catch(() => undefined))?.includes(STAGING_FOLDER) ?? false;

/** Returns the folder that now holds the old log. @throws LogError */
export const setAside = async (
  directory: string,
  owner: LogOwner,
  { files, lock }: LogEnvironment,
): Promise<string> => {
  try {
    const heldLock = await lock(directory);
    return await moveAndReinitialise(files, directory, owner).finally(() => heldLock.release());
  } catch (error) {
    throw asLogError(
      error,
      `The log in ${directory} cannot be set aside`,
      "Check the disk, and start the node again.",
    );
  }
};

const moveAndReinitialise = async (
  files: Files,
  directory: string,
  owner: LogOwner,
): Promise<string> => {
  const staging = join(directory, STAGING_FOLDER);
  const list = async () => (await listDirectory(files, directory)) as DirectoryListing;
  const move = async (names: readonly string[]): Promise<void> => {
    for (const name of (await files.list(directory)) ?? [])
      if (names.includes(name)) await files.rename(join(directory, name), join(staging, name));
    await files.syncFolder(staging);
    await files.syncFolder(directory);
  };

  const stagedIdentity = await readIdentity(files, staging);
  const old = stagedIdentity ?? (await readIdentity(files, directory));
  if (!old)
    throw new LogError(
      "corrupt",
      `Neither ${directory} nor ${staging} holds ${IDENTITY_FILE}. Restore that file.`,
    );
  requireOwner(directory, old, owner);
  await files.makeFolder(staging);
  // The identity moves last. From then on, any file in the directory belongs to the new log.
  if (!stagedIdentity)
    await move([
      PEERS_FILE,
      DISCARDED_FILE,
      ...(await list()).segments.map(({ path }) => basename(path)),
    ]);
  await move(stagedIdentity ? [] : [IDENTITY_FILE]);
  const next =
    (await readIdentity(files, directory)) ??
    (await initialiseDirectory(files, directory, { ...owner, replace: true }, await list()));
  const folder = join(directory, `.old-before-${next.incarnation}`);
  await files.rename(staging, folder);
  await files.syncFolder(directory);
  return folder;
};
