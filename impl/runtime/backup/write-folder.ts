// Creates the data folder of a restored node. The node refuses to start until all of it is written.

import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { BackupError } from "../backup-error.ts";
import type { Protocol } from "../core.ts";
import {
  describeUnfinishedRestore,
  ORIGIN_FILE,
  UNFINISHED_RESTORE,
  writeOrigin,
} from "../identity/origin.ts";
import { type FixedSettings, saveSettings } from "../server/settings.ts";
import type { LogOwner } from "../wal/metadata.ts";
import { openLog } from "../wal/open-log.ts";
import { PRIVATE_FILE_MODE } from "../wal/private-files.ts";
import { realFiles } from "../wal/real-files.ts";

export interface RestoredFolder {
  readonly owner: LogOwner;
  readonly origin: string;
  readonly settings: FixedSettings;
  /** The records of the new log. Each batch is synced before the next is read. */
  readonly batches: Iterable<readonly Protocol["record"][]>;
}

/** A folder that is a mount point has `lost+found` from the start. */
const listContents = async (data: string): Promise<string[]> =>
  ((await realFiles.list(data)) ?? []).filter((name) => name !== "lost+found");

export const requireEmptyFolder = async (data: string): Promise<void> => {
  if ((await listContents(data)).length === 0) return;
  // An operator who repeats a restore must not take this refusal to mean that the first one worked.
  const marker = await readFile(join(data, ORIGIN_FILE), "utf8").catch(() => undefined);
  if (marker !== undefined && UNFINISHED_RESTORE.startsWith(marker))
    throw new BackupError(describeUnfinishedRestore(data));
  throw new BackupError(
    `${data} is not empty, and a restore overwrites nothing. Choose a new folder, or move this one away`,
  );
};

export const writeFolder = async (data: string, folder: RestoredFolder): Promise<void> => {
  await requireEmptyFolder(data);
  await realFiles.makeFolder(data);
  // Creating this file fails if another restore has begun here, whose files must not be removed.
  await writeFile(join(data, ORIGIN_FILE), UNFINISHED_RESTORE, {
    flag: "wx",
    flush: true,
    mode: PRIVATE_FILE_MODE,
  });
  await realFiles.syncFolder(data);
  const { log } = await openLog(data, { ...folder.owner, initialise: true }).catch(
    async (error) => {
      await rm(join(data, ORIGIN_FILE));
      throw error;
    },
  );
  try {
    for (const batch of folder.batches) {
      log.append(batch);
      await log.sync();
    }
    saveSettings(data, folder.settings);
    await log.close();
  } catch (error) {
    await log.close().catch(() => undefined);
    // The marker goes last, so that an interrupted cleanup leaves no log that a node would open.
    for (const name of await listContents(data))
      if (name !== ORIGIN_FILE) await rm(join(data, name), { recursive: true });
    await rm(join(data, ORIGIN_FILE));
    throw error;
  }
  await writeOrigin(data, folder.origin);
};
