// Opens a node's write-ahead log.
//
// A log is a directory (directory.ts) of segment files (segment.ts) and a few JSON files
// (metadata.ts). A segment is a sequence of checksummed frames (frame.ts). Opening takes the lock
// (lock.ts), reads the segments and repairs a torn tail (recover.ts, read-segment.ts), and may free
// the space of useless records (rewrite-tail.ts). It returns a `Log` (log.ts), which batches records
// for the segment writer (writer.ts). Apart from the lock, all I/O goes through files.ts.

import type { Durable, Lsn, Protocol } from "../core.ts";
import { requireSupportedPlatform } from "../platform.ts";
import { listOptionNames, rejectUnknownOptions } from "../unknown-options.ts";
import {
  type DirectoryListing,
  initialiseDirectory,
  listDirectory,
  rejectForeignFiles,
} from "./directory.ts";
import type { Files } from "./files.ts";
import { type Lock, lockDirectory } from "./lock.ts";
import { createLog, type Log } from "./log.ts";
import { asLogError, LogError } from "./log-error.ts";
import {
  type LogIdentity,
  type LogOwner,
  readIdentity,
  readPeers,
  requireOwner,
} from "./metadata.ts";
import { realFiles } from "./real-files.ts";
import { type RecoveredLog, recover, type TornTail } from "./recover.ts";
import { finishRewrite, rewriteTail } from "./rewrite-tail.ts";
import { createSegmentWriter } from "./writer.ts";

/** The options of `openLog`. */
export interface LogOptions extends LogOwner {
  /**
   * Creates a log with a new incarnation, and fails if one exists. Without this option, a directory
   * that has no log is refused: its node may have lost its disk, and would then break promises that
   * it no longer remembers.
   */
  readonly initialise?: boolean;
  /** With `initialise`: marks the log as the replacement of a lost one, so peers accept it. */
  readonly replace?: boolean;
  /** With `initialise`: runs just before the log is created, to write a dotfile that it must have. */
  beforeCreate?(): Promise<void>;
  /**
   * Returns how far an incarnation's log is known to have been durable. A shorter log is refused.
   */
  reached?(incarnation: string): Lsn;
  /** The size at which a new segment file is started. Default: 16 MiB. */
  readonly segmentBytes?: number;
  /**
   * Preallocates up to this many zero bytes after the last frame. Syncing bytes that a file already
   * has is faster, because the file system need not journal a new length. Default: 0.
   */
  readonly aheadBytes?: number;
  /** Receives each record as it is read, and may change how it is held in memory. */
  prepareRecord?(record: Protocol["record"]): void;
  /**
   * For records that name their own version: throws if this code cannot read them. It runs before
   * anything is repaired, and decides in place of `version` and `opens`.
   */
  requireReadable?(records: readonly Protocol["record"][]): void;
  /**
   * Returns small records, by position, to write in place of large ones that are no longer needed.
   * The log keeps the old ones if the disk has no room to make the change.
   */
  findReplacements?(
    records: readonly Protocol["record"][],
  ): ReadonlyMap<number, Protocol["record"]>;
}

const OPTION_NAMES = listOptionNames<LogOptions>({
  cluster: true,
  node: true,
  protocol: true,
  version: true,
  opens: true,
  initialise: true,
  replace: true,
  beforeCreate: true,
  reached: true,
  segmentBytes: true,
  aheadBytes: true,
  prepareRecord: true,
  requireReadable: true,
  findReplacements: true,
});

/** The result of `openLog`. */
export interface OpenedLog<P extends Protocol> {
  /** The open log, ready for appending. */
  readonly log: Log<P>;
  /** The records that the log holds, from which the node boots. */
  readonly durable: Durable<P>;
  /** The interrupted write that was removed from the end, if any. It was never acknowledged. */
  readonly torn?: TornTail;
}

/** The file system and the lock that a log uses. Tests replace them. */
export interface LogEnvironment {
  readonly files: Files;
  lock(directory: string): Promise<Lock>;
}

export const realEnvironment: LogEnvironment = { files: realFiles, lock: lockDirectory };

/**
 * Opens the write-ahead log in a directory that holds nothing else, and recovers its records.
 * @throws LogError, or an Error on an unsupported platform. Nothing is left open in that case.
 */
export const openLog = async <P extends Protocol>(
  directory: string,
  options: LogOptions,
  environment: LogEnvironment = realEnvironment,
): Promise<OpenedLog<P>> => {
  rejectUnknownOptions(options, OPTION_NAMES);
  if (environment === realEnvironment) requireSupportedPlatform("A node");
  try {
    return await lockAndOpen(directory, options, environment);
  } catch (error) {
    throw asLogError(
      error,
      `The log in ${directory} cannot be opened`,
      "Check the disk and the permissions of the directory.",
    );
  }
};

const lockAndOpen = async <P extends Protocol>(
  directory: string,
  options: LogOptions,
  { files, lock }: LogEnvironment,
): Promise<OpenedLog<P>> => {
  validateOptions(options);
  // Check before locking, which writes to the directory. The check is repeated under the lock.
  await inspectDirectory(files, directory, options);
  if (options.initialise) await files.makeFolder(directory);
  const heldLock = await lock(directory);
  try {
    return await openLocked(directory, options, files, heldLock);
  } catch (error) {
    await heldLock.release().catch(() => {});
    throw error;
  }
};

const openLocked = async <P extends Protocol>(
  directory: string,
  options: LogOptions,
  files: Files,
  lock: Lock,
): Promise<OpenedLog<P>> => {
  const before = await inspectDirectory(files, directory, options);
  await files.restrictToOwner?.(directory);
  for (const path of before.listing.unfinished) await files.remove(path);
  if (!before.identity) await options.beforeCreate?.();
  const identity =
    before.identity ?? (await initialiseDirectory(files, directory, options, before.listing));
  const { rewrite } = before.listing;
  if (rewrite) await finishRewrite(files, directory, rewrite);
  const { listing } =
    before.identity && !rewrite
      ? before
      : await inspectDirectory(files, directory, { ...options, initialise: false });
  const peers = await readPeers(files, directory);
  const recovered = await recover(
    files,
    directory,
    identity,
    listing,
    options.reached?.(identity.incarnation),
    options,
  );
  const { records, sealed, tail, torn, endsInZeros } = await replaceRecords(
    files,
    directory,
    recovered,
    options,
  );
  const { aheadBytes = 0 } = options;
  const writerOptions = {
    files,
    directory,
    identity,
    aheadBytes,
    segmentBytes: Math.min(options.segmentBytes ?? DEFAULT_SEGMENT_BYTES, MAX_SEGMENT_BYTES),
  };
  const log = createLog<P>(
    writerOptions,
    createSegmentWriter(writerOptions, sealed, tail),
    tail.lsn,
    peers,
    lock,
  );
  const durable: Durable<P> = { lsn: tail.lsn, records: records as readonly P["record"][] };
  // Preallocated zeros are expected at the end, so they are not reported as a torn write.
  return torn && !(endsInZeros && aheadBytes > 0) ? { log, durable, torn } : { log, durable };
};

const replaceRecords = async (
  files: Files,
  directory: string,
  log: RecoveredLog,
  { findReplacements }: LogOptions,
): Promise<RecoveredLog> => {
  try {
    const replacements = findReplacements?.(log.records as Protocol["record"][]);
    return replacements?.size ? await rewriteTail(files, directory, log, replacements) : log;
  } catch (error) {
    await log.tail.file.close().catch(() => {});
    throw error;
  }
};

const DEFAULT_SEGMENT_BYTES = 1 << 24;
/** A segment is read into one buffer, and Node.js 20 limits a buffer to 4 GiB. */
const MAX_SEGMENT_BYTES = 2 ** 31;

interface DirectoryState {
  readonly listing: DirectoryListing;
  /** Missing if the directory is about to be initialised. */
  readonly identity?: LogIdentity;
}

const inspectDirectory = async (
  files: Files,
  directory: string,
  options: LogOptions,
): Promise<DirectoryState> => {
  const listing = (await listDirectory(files, directory)) ?? {
    segments: [],
    unfinished: [],
    foreign: [],
  };
  const identity = await readIdentity(files, directory);
  if (identity) {
    const opens = options.requireReadable ? [identity.version] : options.opens;
    requireOwner(directory, identity, { ...options, opens });
    if (options.initialise) throw alreadyInitialisedError(directory, identity);
  } else if (!options.initialise) throw notInitialisedError(directory, options, listing);
  rejectForeignFiles(directory, listing);
  return identity ? { listing, identity } : { listing };
};

const alreadyInitialisedError = (
  directory: string,
  { node, cluster, incarnation }: LogIdentity,
): LogError =>
  new LogError(
    "already-initialised",
    `${directory} is already initialised, for node ${node} of cluster ${cluster}, incarnation ${incarnation}. ` +
      "Start without initialising: a service that always initialises cannot notice a lost disk.",
    { file: directory },
  );

const notInitialisedError = (
  directory: string,
  { node, cluster }: LogOptions,
  { segments }: DirectoryListing,
): LogError =>
  new LogError(
    "not-initialised",
    segments.length === 0
      ? `${directory} holds no log. If node ${node} of cluster ${cluster} has never run, initialise the directory. ` +
          "If it has run, its disk is lost or not mounted: restore the directory. The node must not simply start empty, " +
          "because it would forget its promises. See how-to/replace-a-disk.md in the manual."
      : `${directory} holds segments of a log, but no identity.json. If its initialisation was interrupted, ` +
          "initialise it again. Otherwise the file was deleted: restore it.",
    { file: directory },
  );

const validateOptions = ({
  cluster,
  node,
  protocol,
  version,
  segmentBytes = DEFAULT_SEGMENT_BYTES,
  aheadBytes = 0,
}: LogOptions): void => {
  if (!cluster || !node || !protocol)
    throw new LogError(
      "misuse",
      "A log needs the names of its cluster, its node and its protocol.",
    );
  if (!Number.isSafeInteger(version))
    throw new LogError("misuse", `version is ${version}; expected a whole number.`);
  if (!Number.isSafeInteger(segmentBytes) || segmentBytes < 1)
    throw new LogError(
      "misuse",
      `segmentBytes is ${segmentBytes}; expected a whole number from 1.`,
    );
  if (!Number.isSafeInteger(aheadBytes) || aheadBytes < 0)
    throw new LogError("misuse", `aheadBytes is ${aheadBytes}; expected a whole number from 0.`);
};
