// `backup` and `restore` for the database.
import {
  type BackupOptions,
  type BackupResult,
  backup,
  type RestoreChoiceOptions,
  type RestoreResult,
  restore,
} from "../../kit/backup.ts";
import { database } from "./database.ts";

/**
 * Writes a backup of a running database, or of one stopped node. It rejects as `backup` does, and
 * also if the stopped node has no state that is consistent across shards.
 */
export const backupDatabase = (options: BackupOptions): Promise<BackupResult> =>
  backup(database, options);

/**
 * Creates the folder of one node of a new database from a backup. Start the node with the same
 * `shards` and `isolation` as the old ones. It rejects as `restore` does.
 */
export const restoreDatabase = (options: RestoreChoiceOptions): Promise<RestoreResult> =>
  restore(database, options);
