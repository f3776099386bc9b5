// Recovers a log at startup: reads all segments in order, and opens the last one for writing.
// Anything that a crash can leave behind is repaired. Any other damage is an error.
import type { Lsn } from "../core.ts";
import { formatChecksum } from "../crc32c.ts";
import type { DirectoryListing } from "./directory.ts";
import type { Files } from "./files.ts";
import { LogError } from "./log-error.ts";
import type { LogIdentity } from "./metadata.ts";
import { readDiscarded } from "./metadata.ts";
import { readSegment, type SegmentContents } from "./read-segment.ts";
import type { Segment, TailSegment } from "./segment.ts";
import { readSegmentHeader, type SegmentHeader } from "./segment.ts";

/** A batch that was being written when the process or machine stopped, and has been removed. */
export interface TornTail {
  readonly file: string;
  /** The byte offset at which the file now ends. */
  readonly offset: number;
  /** The number of bytes removed. */
  readonly bytes: number;
  /** Describes what was found at that offset. */
  readonly why: string;
}

export interface RecoveredLog {
  readonly records: readonly unknown[];
  /** The segments before the tail, oldest first. */
  readonly sealed: readonly Segment[];
  readonly tail: TailSegment;
  readonly torn?: TornTail;
  /** Whether the removed bytes were all zeros. */
  readonly endsInZeros?: boolean;
}

/** `LogOptions` in open-log.ts documents them. */
interface RecordHooks {
  readonly prepareRecord?: (record: never) => void;
  readonly requireReadable?: (records: never) => void;
}

/** `reached` is the record up to which this log is known to have been durable. */
export const recover = async (
  files: Files,
  directory: string,
  identity: LogIdentity,
  listing: DirectoryListing,
  reached: Lsn = 0,
  { prepareRecord, requireReadable }: RecordHooks = {},
): Promise<RecoveredLog> => {
  // A directory entry that is visible may not be durable yet.
  await files.syncFolder(directory);
  const records: unknown[] = [];
  let loaded: LoadedSegment | undefined;
  for await (loaded of readSegments(files, directory, identity, listing, reached))
    for (const record of loaded.contents.records) {
      prepareRecord?.(record as never);
      records.push(record);
    }
  requireReadable?.(records as never);
  const { bytes, header, contents } = loaded as LoadedSegment;
  const sealed = listing.segments.slice(0, -1);
  const last = listing.segments[sealed.length];
  const tail = await openTail(files, last, header, contents, bytes);
  if (contents.ending.kind === "whole") return { records, sealed, tail };
  const torn = {
    file: last.path,
    offset: contents.end,
    bytes: bytes.length - contents.end,
    why: contents.ending.why,
  };
  return {
    records,
    sealed,
    tail,
    torn,
    endsInZeros: bytes.subarray(contents.end).every((byte) => byte === 0),
  };
};

/** Reads and verifies the segments, oldest first, and changes nothing. The last may be torn. */
export async function* readSegments(
  files: Files,
  directory: string,
  identity: LogIdentity,
  listing: DirectoryListing,
  reached: Lsn,
): AsyncIterable<LoadedSegment> {
  const sealed = [...listing.segments];
  const last = sealed.pop();
  if (!last)
    throw new LogError(
      "corrupt",
      `${directory} was initialised, but holds no segment. ${REPLACE_ADVICE}`,
      { file: directory },
    );
  const next = (await readDiscarded(files, directory)) + 1;
  const [{ path, firstLsn }] = listing.segments;
  if (firstLsn > next) throw missingRecordsError(path, next, firstLsn - 1);
  let previous: SegmentContents | undefined;
  for (const segment of sealed) {
    const loaded = await loadSegment(files, segment, identity, previous);
    const { contents } = loaded;
    if (contents.ending.kind !== "whole")
      throw damagedFrameError(segment, contents, contents.ending.why);
    yield loaded;
    previous = contents;
  }
  const loaded = await loadSegment(files, last, identity, previous);
  const { contents } = loaded;
  if (contents.ending.kind === "corrupt")
    throw damagedFrameError(last, contents, contents.ending.why);
  if (contents.lastLsn < reached)
    throw new LogError(
      "corrupt",
      `${last.path} ends with record ${contents.lastLsn}, though records up to ${reached} were on disk: it was truncated, ` +
        `or is an older copy. ${REPLACE_ADVICE}`,
      { file: last.path, offset: contents.end },
    );
  yield loaded;
}

interface LoadedSegment {
  readonly bytes: Buffer;
  readonly header: SegmentHeader;
  readonly contents: SegmentContents;
}

const loadSegment = async (
  files: Files,
  segment: Segment,
  identity: LogIdentity,
  previous: SegmentContents | undefined,
): Promise<LoadedSegment> => {
  const found = await files.read(segment.path);
  if (!found)
    throw new LogError("corrupt", `${segment.path} vanished while it was read. ${REPLACE_ADVICE}`, {
      file: segment.path,
    });
  const bytes = Buffer.from(found.buffer, found.byteOffset, found.length);
  const header = readSegmentHeader(bytes);
  if (typeof header === "string")
    throw corruptionError(
      segment.path,
      0,
      `the header of the segment that starts with record ${segment.firstLsn}`,
      header,
    );
  if ("format" in header) throw unknownFormatError(segment, header.format);
  requireMatchingHeader(segment, header, identity);
  requireContiguous(segment, header, previous);
  return { bytes, header, contents: readSegment(bytes, header) };
};

const requireMatchingHeader = (
  { path, firstLsn }: Segment,
  header: SegmentHeader,
  identity: LogIdentity,
): void => {
  for (const field of ["cluster", "node", "protocol", "version", "incarnation"] as const) {
    const actual = header.identity[field];
    if (actual !== identity[field])
      throw new LogError(
        "other-identity",
        `${path} is a segment of another ${field}: ${JSON.stringify(actual)}, but this directory belongs to ` +
          `${JSON.stringify(identity[field])}. Move the segment to where it belongs, and restore this directory's own segments.`,
        { file: path, offset: 0 },
      );
  }
  if (header.firstLsn !== firstLsn)
    throw corruptionError(
      path,
      0,
      `a header for record ${firstLsn}, to match the file name`,
      `record ${header.firstLsn}`,
    );
};

const requireContiguous = (
  { path }: Segment,
  header: SegmentHeader,
  previous: SegmentContents | undefined,
): void => {
  if (!previous) return;
  const next = previous.lastLsn + 1;
  if (header.firstLsn > next) throw missingRecordsError(path, next, header.firstLsn - 1);
  if (header.firstLsn < next)
    throw corruptionError(
      path,
      0,
      `a segment that starts with record ${next}`,
      `record ${header.firstLsn}`,
    );
  if (header.previous !== previous.sum)
    throw corruptionError(
      path,
      0,
      `a segment after a frame with checksum ${formatChecksum(previous.sum)}`,
      `one that followed ${formatChecksum(header.previous)}`,
    );
};

/**
 * Truncates a torn tail, and rewrites the last frame in place. The previous process may have
 * stopped on an fdatasync error. The file system then serves that frame from its cache but marks it
 * clean, so another fdatasync would do nothing (Rebello et al., "Can Applications Recover from
 * fsync Failures?", 2020). All earlier frames were synced without error.
 */
const openTail = async (
  files: Files,
  { path, firstLsn }: Segment,
  { salt }: SegmentHeader,
  { lastLsn, sum, lastFrame, end, ending }: SegmentContents,
  bytes: Buffer,
): Promise<TailSegment> => {
  const file = await files.open(path, "existing");
  try {
    if (ending.kind === "torn") await file.truncate(end);
    if (lastFrame !== undefined) await file.write(bytes.subarray(lastFrame, end), lastFrame);
    await file.sync();
  } catch (error) {
    await file.close().catch(() => {});
    throw error;
  }
  return {
    path,
    firstLsn,
    file,
    salt,
    size: end,
    used: lastFrame !== undefined,
    lsn: lastLsn,
    sum,
  };
};

const REPLACE_ADVICE =
  "This node has lost data and must not start from what is left, because it could break promises that it made. " +
  "Keep the directory for investigation, and follow how-to/replace-a-disk.md in the manual. " +
  "Do not restore an older copy, which lacks what the node did since.";

const damagedFrameError = (
  { path }: Segment,
  { lastLsn, sum, end }: SegmentContents,
  found: string,
): LogError =>
  corruptionError(
    path,
    end,
    `the frame that starts with record ${lastLsn + 1}, after the checksum ${formatChecksum(sum)}`,
    found,
  );

const corruptionError = (file: string, offset: number, expected: string, found: string): LogError =>
  new LogError(
    "corrupt",
    `${file} is damaged at byte ${offset}: expected ${expected}; found ${found}. ${REPLACE_ADVICE}`,
    {
      file,
      offset,
    },
  );

const unknownFormatError = ({ path }: Segment, format: number): LogError =>
  new LogError(
    "other-format",
    `${path} is a segment of format ${format}, which this version of the library does not know. Start the version that wrote it.`,
    { file: path, offset: 0 },
  );

const missingRecordsError = (file: string, from: Lsn, to: Lsn): LogError =>
  new LogError(
    "corrupt",
    `Records ${from} to ${to} are missing: a segment before ${file} was deleted or truncated. ${REPLACE_ADVICE}`,
    { file },
  );
