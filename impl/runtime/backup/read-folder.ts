// Reads the log of a stopped node. Unlike a start of the node, this repairs and changes nothing.

import { BackupError } from "../backup-error.ts";
import { listIncarnations } from "../identity/lineage.ts";
import { openLogProgress } from "../identity/log-progress.ts";
import { readOrigin } from "../identity/origin.ts";
import { requireSupportedPlatform } from "../platform.ts";
import { readSavedSettings } from "../server/settings.ts";
import { type DirectoryListing, listDirectory } from "../wal/directory.ts";
import { lockDirectory } from "../wal/lock.ts";
import { LogError } from "../wal/log-error.ts";
import { type LogIdentity, readIdentity, readPeers } from "../wal/metadata.ts";
import { realFiles } from "../wal/real-files.ts";
import { readSegments } from "../wal/recover.ts";
import type { BackupContents } from "./backup-file.ts";

/** @throws BackupError if the folder holds no log. */
export const readFolderIdentity = async (data: string): Promise<LogIdentity> => {
  const identity = await readIdentity(realFiles, data);
  if (identity) return identity;
  throw new BackupError(`${data} holds no log. Name the data folder of a node`);
};

/** Passes the folder's log to `use`. The node cannot start meanwhile. */
export const readFolder = async <T>(
  data: string,
  use: (contents: BackupContents) => Promise<T>,
): Promise<T> => {
  // Windows has no Unix sockets for the lock.
  if (process.platform === "win32") requireSupportedPlatform("A backup of a folder");
  const identity = await readFolderIdentity(data);
  const lock = await lockDirectory(data).catch((error: NodeJS.ErrnoException) => {
    // No node can run on a read-only file system, such as a snapshot or a failing disk.
    if (error.code === "EROFS") return undefined;
    if (!(error instanceof LogError) || error.code !== "locked") throw error;
    throw new BackupError(`the node in ${data} is running. Stop it, or back it up by its address`);
  });
  try {
    // This throws for the folder of an unfinished restore.
    const origin = readOrigin(data) ?? null;
    const { cluster, node, protocol, version } = identity;
    const settings = readSavedSettings(data);
    // A damaged list of peers must not prevent a backup of the log.
    const peers = await readPeers(realFiles, data).catch(() => undefined);
    const lineage = peers && listIncarnations(data, identity.incarnation, peers.values());
    return await use({
      header: { cluster, node, protocol, version, committed: null, settings, origin, lineage },
      batches: readBatches(data, identity),
    });
  } finally {
    await lock?.release();
  }
};

async function* readBatches(data: string, identity: LogIdentity): BackupContents["batches"] {
  const listing = (await listDirectory(realFiles, data)) as DirectoryListing;
  const reached = openLogProgress(data).of(identity.incarnation);
  for await (const { contents } of readSegments(realFiles, data, identity, listing, reached))
    yield contents.records;
}
