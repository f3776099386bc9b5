import type { Durable, Lsn, Protocol } from "../core.ts";
import { requireSupportedPlatform } from "../platform.ts";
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
import { recover, type TornTail } from "./recover.ts";
import { createSegmentWriter } from "./writer.ts";

export interface LogOptions extends LogOwner {
  /**
   * Makes the directory that of a new node, with a new incarnation; refused if it has been. Without it, a directory without a log
   * is refused: its node may have run before and lost its disk, and would break promises that it cannot remember.
   */
  readonly initialise?: boolean;
  /** With `initialise`: the node had another directory before, which was lost, and its peers are to know this one as the later. */
  readonly replace?: boolean;
  /** How far the log of an incarnation is known to have been on disk. One that ends before that is refused. */
  reached?(incarnation: string): Lsn;
  /** A file that would become longer than this is followed by another: 16 MiB, unless told. */
  readonly segmentBytes?: number;
  /**
   * Up to so many bytes of zeros are written behind the last frame; none, unless told. A sync of bytes that the file has already is
   * faster, since the file system need not commit a new length to its journal.
   */
  readonly aheadBytes?: number;
}

export interface OpenedLog<P extends Protocol> {
  readonly log: Log<P>;
  /** What the node's core is to boot from. */
  readonly durable: Durable<P>;
  /** What was cut off the end, if anything was. Nobody had been told that it was durable. */
  readonly torn?: TornTail;
}

/** What the log stands on: tests exchange it. */
export interface LogEnvironment {
  readonly files: Files;
  lock(directory: string): Promise<Lock>;
}

export const realEnvironment: LogEnvironment = { files: realFiles, lock: lockDirectory };

/** Opens the log in a directory of its own. Throws `LogError`, or an Error on an unsupported platform; nothing is then left open. */
export const openLog = async <P extends Protocol>(
  directory: string,
  options: LogOptions,
  ground: LogEnvironment = realEnvironment,
): Promise<OpenedLog<P>> => {
  if (ground === realEnvironment) requireSupportedPlatform("A node");
  try {
    return await lockAndOpen(directory, options, ground);
  } catch (error) {
    throw asLogError(
      error,
      `The log in ${directory} cannot be opened`,
      "See to the disk and to the rights on the directory.",
    );
  }
};

const lockAndOpen = async <P extends Protocol>(
  directory: string,
  options: LogOptions,
  { files, lock }: LogEnvironment,
): Promise<OpenedLog<P>> => {
  validateOptions(options);
  // Looked at first, so that nothing is written where no log is wanted, and again under the lock.
  await inspectDirectory(files, directory, options);
  if (options.initialise) await files.makeFolder(directory);
  const held = await lock(directory);
  try {
    return await openLocked(directory, options, files, held);
  } catch (error) {
    await held.release().catch(() => {});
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
  for (const path of before.listing.unfinished) await files.remove(path);
  const identity =
    before.identity ?? (await initialiseDirectory(files, directory, options, before.listing));
  const { listing } = before.identity
    ? before
    : await inspectDirectory(files, directory, { ...options, initialise: false });
  const peers = await readPeers(files, directory);
  const { records, sealed, tail, torn, endsInZeros } = await recover(
    files,
    directory,
    identity,
    listing,
    options.reached?.(identity.incarnation),
  );
  const { aheadBytes = 0 } = options;
  const place = {
    files,
    directory,
    identity,
    aheadBytes,
    segmentBytes: Math.min(options.segmentBytes ?? DEFAULT_SEGMENT_BYTES, MAX_SEGMENT_BYTES),
  };
  const log = createLog<P>(place, createSegmentWriter(place, sealed, tail), tail.lsn, peers, lock);
  const durable: Durable<P> = { lsn: tail.lsn, records: records as readonly P["record"][] };
  return torn && !(endsInZeros && aheadBytes > 0) ? { log, durable, torn } : { log, durable };
};

const DEFAULT_SEGMENT_BYTES = 1 << 24;
/** A segment is read as a whole, and no buffer of Node 20 is longer than 4 GiB. */
const MAX_SEGMENT_BYTES = 2 ** 31;

interface DirectoryState {
  readonly listing: DirectoryListing;
  /** None in a directory that is to be initialised. */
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
    requireOwner(directory, identity, options);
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
    `${directory} already is that of node ${node} of cluster ${cluster}, incarnation ${incarnation}. Open it without asking for it ` +
      "to be initialised: a service that always asks for that could not notice that it lost its disk.",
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
      ? `${directory} holds no log. If node ${node} of cluster ${cluster} never ran before, have the directory initialised. If it ` +
          "did, its disk was lost or another one is mounted: bring the directory back. An empty disk must not " +
          "take the node's place just so, since it has forgotten what the node promised; with --replace it catches up first, if the " +
          "node's protocol can."
      : `${directory} holds segments of a log, but no identity.json. If it was being initialised and that was interrupted, have it ` +
          "initialised again. Otherwise somebody removed that file: bring it back.",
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
    throw new LogError("misuse", `A protocol's version is a whole number, not ${version}.`);
  if (!Number.isSafeInteger(segmentBytes) || segmentBytes < 1)
    throw new LogError(
      "misuse",
      `The bytes of a segment are a whole number from 1, not ${segmentBytes}.`,
    );
  if (!Number.isSafeInteger(aheadBytes) || aheadBytes < 0)
    throw new LogError("misuse", `aheadBytes is ${aheadBytes}; expected a whole number from 0.`);
};
