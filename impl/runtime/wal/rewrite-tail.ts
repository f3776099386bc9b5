// Frees the space of records that a log no longer needs, but that lie between records that it does.
// They are replaced by small ones, so that all records keep their numbers.
//
// Checksums chain the frames, so everything from the first affected segment on is written again, as
// one file. Renaming that file to `….rewritten` commits the change: from then on, a listing of the
// directory shows it in place of the segments that it replaces.
import { type DirectoryListing, REWRITTEN_SUFFIX } from "./directory.ts";
import { type Files, UNFINISHED_SUFFIX } from "./files.ts";
import { encodeLogFrame, encodeRecord } from "./frame.ts";
import { createRecordQueue } from "./log.ts";
import { isDiskFull } from "./log-error.ts";
import type { RecoveredLog } from "./recover.ts";
import { createSegmentHeader, readSegmentHeader, type SegmentHeader } from "./segment.ts";

const FRAME_BYTES = 2 ** 20;
/** A segment is read into one buffer. */
const MAX_REWRITTEN_BYTES = 2 ** 30;

/**
 * `replacements` has the new records by their position in `log.records`. Returns the changed log, or
 * the same one if the disk has no room for the copy.
 */
export const rewriteTail = async (
  files: Files,
  directory: string,
  log: RecoveredLog,
  replacements: ReadonlyMap<number, unknown>,
): Promise<RecoveredLog> => {
  const segments = [...log.sealed, log.tail];
  const firstLsn = segments[0].firstLsn;
  const firstReplaced = log.records.findIndex((_, position) => replacements.has(position));
  const kept = segments.findLastIndex((segment) => segment.firstLsn <= firstLsn + firstReplaced);
  const { path } = segments[kept];
  const old = readSegmentHeader(Buffer.from((await files.read(path)) ?? [])) as SegmentHeader;
  const records = log.records.map((record, position) => replacements.get(position) ?? record);
  const { blocks, salt, sum } = encodeSegment(old, records.slice(old.firstLsn - firstLsn));

  const size = blocks.reduce((total, block) => total + block.length, 0);
  const freeBytes = (await files.freeBytes?.(directory)) ?? Number.POSITIVE_INFINITY;
  if (size > Math.min(freeBytes, MAX_REWRITTEN_BYTES)) return log;
  if (!(await tryWrite(files, path + UNFINISHED_SUFFIX, blocks))) return log;

  await log.tail.file.close();
  await files.rename(path + UNFINISHED_SUFFIX, path + REWRITTEN_SUFFIX);
  const superseded = segments.slice(kept + 1).map((segment) => segment.path);
  await finishRewrite(files, directory, { path, superseded });
  const file = await files.open(path, "existing");
  return {
    ...log,
    records,
    sealed: segments.slice(0, kept),
    tail: { path, firstLsn: old.firstLsn, file, salt, size, used: true, lsn: log.tail.lsn, sum },
  };
};

/** Puts a committed rewrite in place. It can be repeated after a crash. */
export const finishRewrite = async (
  files: Files,
  directory: string,
  { path, superseded }: NonNullable<DirectoryListing["rewrite"]>,
): Promise<void> => {
  // Each step must be durable before the next, or a crash could leave a gap or an overlap.
  await files.syncFolder(directory);
  for (const old of superseded) await files.remove(old);
  await files.syncFolder(directory);
  await files.rename(path + REWRITTEN_SUFFIX, path);
  await files.syncFolder(directory);
};

const encodeSegment = (
  { identity, firstLsn, previous }: SegmentHeader,
  records: readonly unknown[],
): { readonly blocks: Buffer[]; readonly salt: number; readonly sum: number } => {
  const [{ salt }, header] = createSegmentHeader(identity, firstLsn, previous);
  const queue = createRecordQueue(firstLsn - 1);
  queue.add(records.map(encodeRecord));
  const blocks = [header];
  let sum = previous;
  for (let lsn = firstLsn; lsn <= queue.lsn; ) {
    const batch = queue.take(FRAME_BYTES);
    const frame = encodeLogFrame(batch, lsn, sum, salt);
    blocks.push(frame.bytes);
    sum = frame.sum;
    lsn += batch.length;
  }
  return { blocks, salt, sum };
};

/** Returns false, and leaves no file, if the disk is full. A quota may not show as lack of space. */
const tryWrite = async (files: Files, path: string, blocks: Buffer[]): Promise<boolean> => {
  try {
    const file = await files.open(path, "new");
    try {
      let offset = 0;
      for (const block of blocks) {
        await file.write(block, offset);
        offset += block.length;
      }
      await file.sync();
    } finally {
      await file.close();
    }
    return true;
  } catch (error) {
    await files.remove(path).catch(() => undefined);
    if (isDiskFull(error)) return false;
    throw error;
  }
};
