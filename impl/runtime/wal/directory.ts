import { join } from "node:path";
import { type Files, UNFINISHED_SUFFIX } from "./files.ts";
import { LogError } from "./log-error.ts";
import {
  createIdentity,
  DISCARDED_FILE,
  IDENTITY_FILE,
  type LogIdentity,
  type LogOwner,
  PEERS_FILE,
  writeIdentity,
  writePeers,
} from "./metadata.ts";
import { createSegment, parseSegmentName, readSegmentHeader, type Segment } from "./segment.ts";

/** Of the folder in which processes agree who has the log open. */
export const LOCK_FOLDER = "lock";

/** What is in a log's directory, by name. */
export interface DirectoryListing {
  /** Oldest first. */
  readonly segments: readonly Segment[];
  /** Paths of files that were being written when a process stopped. */
  readonly unfinished: readonly string[];
  readonly foreign: readonly string[];
}

/** Nothing if there is no such directory. What starts with a dot, and a file system's lost+found, belongs to others and is let be. */
export const listDirectory = async (
  files: Files,
  directory: string,
): Promise<DirectoryListing | undefined> => {
  const names = await files.list(directory);
  if (!names) return undefined;
  const segments: Segment[] = [];
  const unfinished: string[] = [];
  const foreign: string[] = [];
  for (const name of [...names].sort()) {
    const firstLsn = parseSegmentName(name);
    if (firstLsn !== undefined) segments.push({ path: join(directory, name), firstLsn });
    else if (isUnfinished(name)) unfinished.push(join(directory, name));
    else if (!isKnown(name)) foreign.push(name);
  }
  return { segments, unfinished, foreign };
};

/** Refuses a directory in which there is something that no log puts there: it may be another's, or a segment renamed by hand. */
export const rejectForeignFiles = (directory: string, { foreign }: DirectoryListing): void => {
  if (foreign.length === 0) return;
  const more = foreign.length > 3 ? ` and ${foreign.length - 3} more` : "";
  throw new LogError(
    "foreign",
    `${directory} holds what is not of a log: ${foreign.slice(0, 3).join(", ")}${more}. A log has its directory to itself. ` +
      "Move these elsewhere, or name another directory.",
    { file: join(directory, foreign[0]) },
  );
};

const METADATA_FILES = [IDENTITY_FILE, PEERS_FILE, DISCARDED_FILE];

const isKnown = (name: string): boolean =>
  [...METADATA_FILES, LOCK_FOLDER, "lost+found"].includes(name) || name.startsWith(".");

const isUnfinished = (name: string): boolean => {
  if (!name.endsWith(UNFINISHED_SUFFIX)) return false;
  const finished = name.slice(0, -UNFINISHED_SUFFIX.length);
  return METADATA_FILES.includes(finished) || parseSegmentName(finished) !== undefined;
};

/**
 * Makes the directory that of a new incarnation, with an empty log. The identity comes last: with it, a directory that has lost
 * its segments cannot be taken for one that never had any, and without it, initialising starts over.
 */
export const initialiseDirectory = async (
  files: Files,
  directory: string,
  owner: LogOwner & { readonly replace?: boolean },
  listing: DirectoryListing,
): Promise<LogIdentity> => {
  for (const { path } of listing.segments) await requireEmptySegment(files, directory, path);
  const identity = createIdentity(owner, owner.replace ?? false);
  const { file } = await createSegment(files, directory, identity, 0, 0);
  await file.close();
  await writePeers(files, directory, new Map());
  await writeIdentity(files, directory, identity);
  return identity;
};

/** An interrupted attempt leaves one segment without a record; the new one replaces it. */
const requireEmptySegment = async (
  files: Files,
  directory: string,
  path: string,
): Promise<void> => {
  const bytes = Buffer.from((await files.read(path)) ?? []);
  const header = readSegmentHeader(bytes);
  if (
    typeof header !== "string" &&
    "salt" in header &&
    header.firstLsn === 1 &&
    header.size === bytes.length
  )
    return;
  throw new LogError(
    "corrupt",
    `${directory} cannot be initialised: ${path} holds records of a log whose ${IDENTITY_FILE} is gone. Bring ` +
      `${join(directory, IDENTITY_FILE)} back, or name another directory.`,
    { file: path },
  );
};
