// Moves a log into a folder inside its directory, which may be a mount point, and begins one that takes its place. Nothing is deleted.
// The folder gets its final name last, so that the next start finishes what a crash has interrupted.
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

/** What is wrong with the directory is for the log to say. */
export const isSetAsideUnfinished = async (
  directory: string,
  { files }: LogEnvironment,
): Promise<boolean> =>
  (await files.list(directory).catch(() => undefined))?.includes(STAGING_FOLDER) ?? false;

/** Gives the folder that holds the old log. Throws `LogError`. */
export const setAside = async (
  directory: string,
  owner: LogOwner,
  { files, lock }: LogEnvironment,
): Promise<string> => {
  try {
    const held = await lock(directory);
    return await moveAndReinitialise(files, directory, owner).finally(() => held.release());
  } catch (error) {
    throw asLogError(
      error,
      `The log in ${directory} cannot be set aside`,
      "See to the disk, and start the node again.",
    );
  }
};

const moveAndReinitialise = async (
  files: Files,
  directory: string,
  owner: LogOwner,
): Promise<string> => {
  const moving = join(directory, STAGING_FOLDER);
  const listed = async () => (await listDirectory(files, directory)) as DirectoryListing;
  const move = async (names: readonly string[]): Promise<void> => {
    for (const name of (await files.list(directory)) ?? [])
      if (names.includes(name)) await files.rename(join(directory, name), join(moving, name));
    await files.syncFolder(moving);
    await files.syncFolder(directory);
  };

  const moved = await readIdentity(files, moving);
  const old = moved ?? (await readIdentity(files, directory));
  if (!old)
    throw new LogError(
      "corrupt",
      `Neither ${directory} nor ${moving} holds ${IDENTITY_FILE}. Bring it back.`,
    );
  requireOwner(directory, old, owner);
  await files.makeFolder(moving);
  // The identity goes last: once it has gone, what the directory holds belongs to the new log.
  if (!moved)
    await move([
      PEERS_FILE,
      DISCARDED_FILE,
      ...(await listed()).segments.map(({ path }) => basename(path)),
    ]);
  await move(moved ? [] : [IDENTITY_FILE]);
  const next =
    (await readIdentity(files, directory)) ??
    (await initialiseDirectory(files, directory, { ...owner, replace: true }, await listed()));
  const folder = join(directory, `.old-before-${next.incarnation}`);
  await files.rename(moving, folder);
  await files.syncFolder(directory);
  return folder;
};
