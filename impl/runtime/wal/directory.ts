// Lists, checks and initialises the directory of a log.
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

/** The subfolder that holds the lock's links and sockets (see lock.ts). */
export const LOCK_FOLDER = "lock";

/** Marks a complete file that replaces its segment and all later ones (see rewrite-tail.ts). */
export const REWRITTEN_SUFFIX = ".rewritten";

/** The files of a log's directory, by kind. */
export interface DirectoryListing {
  /** Oldest first. */
  readonly segments: readonly Segment[];
  /** Paths of files that were being written when a process stopped. */
  readonly unfinished: readonly string[];
  /** Names of files that do not belong to a log. */
  readonly foreign: readonly string[];
  /** A rewrite that was interrupted: the path that its file will get, and the segments to delete. */
  readonly rewrite?: { readonly path: string; readonly superseded: readonly string[] };
}

/** Returns undefined if the directory does not exist. Dotfiles and lost+found are ignored. */
export const listDirectory = async (
  files: Files,
  directory: string,
): Promise<DirectoryListing | undefined> => {
  const names = await files.list(directory);
  if (!names) return undefined;
  const segments: Segment[] = [];
  const unfinished: string[] = [];
  const foreign: string[] = [];
  let rewritten: Segment | undefined;
  for (const name of [...names].sort()) {
    const isRewritten = name.endsWith(REWRITTEN_SUFFIX);
    const firstLsn = parseSegmentName(isRewritten ? name.slice(0, -REWRITTEN_SUFFIX.length) : name);
    if (firstLsn !== undefined && isRewritten)
      rewritten = { path: join(directory, name), firstLsn };
    else if (firstLsn !== undefined) segments.push({ path: join(directory, name), firstLsn });
    else if (isUnfinished(name)) unfinished.push(join(directory, name));
    else if (!isKnown(name)) foreign.push(name);
  }
  return { segments, unfinished, foreign, ...(rewritten && applyRewrite(segments, rewritten)) };
};

const applyRewrite = (
  segments: readonly Segment[],
  rewritten: Segment,
): Pick<DirectoryListing, "segments" | "rewrite"> => ({
  segments: [...segments.filter(({ firstLsn }) => firstLsn < rewritten.firstLsn), rewritten],
  rewrite: {
    path: rewritten.path.slice(0, -REWRITTEN_SUFFIX.length),
    superseded: segments
      .filter(({ firstLsn }) => firstLsn > rewritten.firstLsn)
      .map(({ path }) => path),
  },
});

/** An unknown file may mean that this is the wrong directory, or that a segment was renamed. */
export const rejectForeignFiles = (directory: string, { foreign }: DirectoryListing): void => {
  if (foreign.length === 0) return;
  const more = foreign.length > 3 ? ` and ${foreign.length - 3} more` : "";
  throw new LogError(
    "foreign",
    `${directory} contains files that do not belong to a log: ${foreign.slice(0, 3).join(", ")}${more}. ` +
      "A log needs a directory of its own. Move them elsewhere, or choose another directory.",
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
 * Creates an empty log with a new incarnation. The identity is written last. If it exists, missing
 * segments are therefore a loss. If it does not, initialisation can start over.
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

/** An interrupted initialisation leaves one segment without records, which may be replaced. */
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
    `${directory} cannot be initialised: ${path} holds records of a log whose ${IDENTITY_FILE} is missing. ` +
      `Restore ${join(directory, IDENTITY_FILE)}, or choose another directory.`,
    { file: path },
  );
};
