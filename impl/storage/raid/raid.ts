// RAID over files: all blocks stay readable if any one file is lost. This file creates, opens,
// reads, writes and rebuilds an array. raid-format.ts has the on-disk format, and disks.ts the I/O.
//
// Spec: specs/storage/raid/raid.ts.

import { randomUUID } from "node:crypto";
import { listOptionNames, rejectUnknownOptions } from "../../runtime/unknown-options.ts";
import { viewBytes } from "../bytes.ts";
import { type Disks, fileDisks } from "../disks.ts";
import {
  countDataDisks,
  HEADER_BYTES,
  locateBlock,
  type RaidHeader,
  type RaidLevel,
  readHeader,
  readIntent,
  recoveryDisks,
  type WriteIntent,
  writeHeader,
  writeIntent,
} from "./raid-format.ts";

/** Thrown if an array cannot be created or opened, is misused, or has lost more than one disk. */
export class RaidError extends Error {
  override name = "RaidError";
}

/** The files of a RAID array. */
export interface RaidFiles {
  /** The paths of the disks, always in the same order. Put them on different devices. */
  readonly disks: readonly string[];
  /** The path of the journal, a small file. Put it on a device that holds none of the disks. */
  readonly journal: string;
}

/** Options of `createRaid`. */
export interface RaidOptions extends RaidFiles {
  /** The RAID level. Level 1 needs an even number of disks, and the others at least 3. */
  readonly level: RaidLevel;
  /** The number of data blocks. */
  readonly blocks: number;
  /** The size of a block in bytes (default: 4096). */
  readonly blockSize?: number;
}

const OPTION_NAMES = listOptionNames<RaidOptions>({
  disks: true,
  journal: true,
  level: true,
  blocks: true,
  blockSize: true,
});

/** An open RAID array of fixed-size blocks, numbered from 0. */
export interface Raid {
  /** The number of data blocks. */
  readonly blocks: number;
  /** The size of a block in bytes. */
  readonly blockSize: number;
  /** The path of the disk that is lost and not yet rebuilt, if any. */
  readonly lost: string | undefined;
  /** Reads a block, reconstructing it from the other disks if necessary. */
  read(block: number): Promise<Uint8Array>;
  /** Resolves once the block is durable. A crash leaves either its old or its new content. */
  write(block: number, bytes: Uint8Array): Promise<void>;
  /** Recreates the lost disk from the others. Reads and writes may continue meanwhile. */
  rebuild(): Promise<void>;
  /** Closes the files, after the reads and writes that are already queued. */
  close(): Promise<void>;
}

/** Creates the files of an array and opens it. Blocks that were never written read as zeros. */
export const createRaid = async (options: RaidOptions, files: Disks = fileDisks): Promise<Raid> => {
  rejectUnknownOptions(options, OPTION_NAMES);
  const { level, blocks, blockSize = 4096, disks, journal } = options;
  const problem =
    (![1, 4, 5].includes(level) && "the level must be 1, 4 or 5") ||
    (level === 1 &&
      (disks.length < 2 || disks.length % 2 === 1) &&
      "level 1 needs an even number of disks") ||
    (level !== 1 && disks.length < 3 && `level ${level} needs at least 3 disks`) ||
    (new Set([...disks, journal]).size <= disks.length &&
      "each disk and the journal need a file of their own") ||
    (!(Number.isSafeInteger(blocks) && blocks > 0) &&
      "the number of blocks must be a positive integer") ||
    (!(Number.isSafeInteger(blockSize) && blockSize > 0) &&
      "the block size must be a positive integer");
  if (problem) throw new RaidError(problem);
  for (const path of [...disks, journal]) {
    const existing = await files.open(path);
    await existing?.close();
    if (existing)
      throw new RaidError(`${path} exists: open the array with openRaid, or use other files`);
  }
  await (await files.create(journal)).close();
  const header = {
    array: randomUUID(),
    level,
    disks: disks.length,
    blocks,
    blockSize,
    generation: 0,
    lost: null,
  };
  for (const [disk, path] of disks.entries()) {
    const created = await files.create(path);
    await writeHeader(created, { ...header, disk });
    await created.close();
  }
  return openRaid(options, files);
};

/** Opens an array with at most one lost disk, and completes any write that a crash interrupted. */
export const openRaid = async (options: RaidFiles, files: Disks = fileDisks): Promise<Raid> => {
  // A program may pass the options with which it has created the array.
  rejectUnknownOptions(options, OPTION_NAMES);
  const { disks: paths, journal: journalPath } = options;
  const disks = await Promise.all(paths.map((path) => files.open(path)));
  const headers = await Promise.all(disks.map((disk) => disk && readHeader(disk)));
  const journal = await files.open(journalPath);
  const closeAll = async () =>
    void (await Promise.all([...disks, journal].map((disk) => disk?.close())));
  const fail = async (why: string): Promise<never> => {
    await closeAll();
    throw new RaidError(why);
  };
  const [latest] = headers
    .flatMap((header) => header ?? [])
    .sort((a, b) => b.generation - a.generation);
  if (latest === undefined) return fail(`no array was found in ${paths.join(", ")}`);
  if (latest.disks !== paths.length)
    return fail(`the array has ${latest.disks} disks, not ${paths.length}`);
  for (const [i, header] of headers.entries())
    if (header && (header.array !== latest.array || header.disk !== i))
      return fail(
        `${paths[i]} is disk ${header.disk + 1} of ${header.array === latest.array ? "the" : "another"} array`,
      );
  const missing = headers.flatMap((header, i) =>
    header === undefined || i === latest.lost ? [i] : [],
  );
  if (missing.length > 1)
    return fail(
      `${missing.map((i) => paths[i]).join(" and ")} are lost, but the array survives the loss of only one disk`,
    );
  if (journal === undefined) return fail(`the journal ${journalPath} is missing`);

  const { array, level, blocks, blockSize } = latest;
  let { generation } = latest;
  let lost: number | undefined = latest.lost ?? undefined;
  /** The number of stripes of the lost disk that have been rebuilt. */
  let rebuilt = 0;
  const stripeOffset = (stripe: number) => HEADER_BYTES + stripe * blockSize;
  const isLost = (disk: number, stripe: number) => disk === lost && stripe >= rebuilt;

  /** Writes a new header generation to every disk that is not lost, starting with `first`. */
  const writeHeaders = async (
    change: { readonly lost: number | undefined },
    first = 0,
  ): Promise<void> => {
    generation += 1;
    const header: Omit<RaidHeader, "disk"> = { ...latest, generation, lost: change.lost ?? null };
    for (let i = 0; i < disks.length; i++) {
      const disk = (first + i) % disks.length;
      if (disk !== change.lost) await writeHeader(disks[disk]!, { ...header, disk });
    }
  };
  /** Records the loss before any data changes, since the disk may come back with stale data. */
  const markLost = async (disk: number, cause?: unknown): Promise<void> => {
    if (lost !== undefined && lost !== disk)
      throw new RaidError(`${paths[disk]} failed, and ${paths[lost]} is already lost`, { cause });
    lost = disk;
    rebuilt = 0;
    await writeHeaders({ lost });
  };

  const read = async (disk: number, stripe: number): Promise<Uint8Array> => {
    if (!isLost(disk, stripe)) {
      try {
        return await disks[disk]!.read(stripeOffset(stripe), blockSize);
      } catch (error) {
        await markLost(disk, error);
      }
    }
    const others: Uint8Array[] = [];
    for (const other of recoveryDisks(level, disks.length, disk)) {
      if (isLost(other, stripe)) throw new RaidError(`${paths[disk]} and ${paths[other]} are lost`);
      others.push(await disks[other]!.read(stripeOffset(stripe), blockSize));
    }
    return xorBlocks(others);
  };
  const applyIntent = async ({
    stripe,
    disk,
    check,
    block,
    checkBlock,
  }: WriteIntent): Promise<void> => {
    for (const [target, bytes] of [
      [disk, block],
      [check, checkBlock],
    ] as const) {
      if (isLost(target, stripe)) continue;
      try {
        await disks[target]!.write(bytes, stripeOffset(stripe));
        await disks[target]!.sync();
      } catch (error) {
        await markLost(target, error);
      }
    }
  };

  let queueTail: Promise<unknown> = Promise.resolve();
  const enqueue = <T>(run: () => Promise<T>): Promise<T> => {
    const next = queueTail.then(run);
    queueTail = next.catch(() => {});
    return next;
  };
  const validateBlock = (block: number): number => {
    if (Number.isInteger(block) && block >= 0 && block < blocks) return block;
    throw new RaidError(`there is no block ${block}: use a number from 0 to ${blocks - 1}`);
  };

  const rebuild = async (): Promise<void> => {
    const disk = lost;
    if (disk === undefined) return;
    const stripes = Math.ceil(blocks / countDataDisks(level, disks.length));
    const expectRebuilt = (count: number): void => {
      if (lost !== disk || rebuilt !== count)
        throw new RaidError(`${paths[disk]} failed again during the rebuild`);
    };
    await enqueue(async () => {
      await disks[disk]?.close().catch(() => {});
      disks[disk] = await files.create(paths[disk]);
      rebuilt = 0;
    });
    for (let stripe = 0; stripe < stripes; stripe++)
      await enqueue(async () => {
        expectRebuilt(stripe);
        await disks[disk]!.write(await read(disk, stripe), stripeOffset(stripe));
        rebuilt = stripe + 1;
      });
    await enqueue(async () => {
      expectRebuilt(stripes);
      await disks[disk]!.sync();
      // Write the rebuilt disk's header first, because a disk without one counts as lost.
      await writeHeaders({ lost: undefined }, disk);
      lost = undefined;
    });
  };
  /** Concurrent callers share one rebuild. A second would wipe the disk that the first filled. */
  let rebuilding: Promise<void> | undefined;

  // A crash may have left some disks with an older header. Bring them up to date, because a disk
  // keeps only its last two generations and so must not skip one.
  for (const [i, header] of headers.entries())
    if (!missing.includes(i) && header!.generation < generation)
      await writeHeader(disks[i]!, { ...latest, disk: i });
  if (missing.length === 1 && latest.lost === null) await markLost(missing[0]);
  const interrupted = await readIntent(journal, array, blockSize);
  if (interrupted !== undefined) await applyIntent(interrupted);

  return {
    blocks,
    blockSize,
    get lost() {
      return lost === undefined ? undefined : paths[lost];
    },
    read: (block) =>
      enqueue(() => {
        const { disk, stripe } = locateBlock(level, disks.length, validateBlock(block));
        return read(disk, stripe);
      }),
    write: (block, content) =>
      enqueue(async () => {
        const location = locateBlock(level, disks.length, validateBlock(block));
        const bytes = copyBytes(content);
        if (bytes.length !== blockSize)
          throw new RaidError(`a block has ${blockSize} bytes, not ${bytes.length}`);
        const { disk, check, stripe } = location;
        const checkBlock =
          level === 1
            ? bytes
            : xorBlocks([bytes, await read(disk, stripe), await read(check, stripe)]);
        const intent = { ...location, block: bytes, checkBlock };
        await writeIntent(journal, array, intent);
        await applyIntent(intent);
      }),
    rebuild: () => {
      rebuilding ??= rebuild().finally(() => {
        rebuilding = undefined;
      });
      return rebuilding;
    },
    close: () => enqueue(closeAll),
  };
};

/** The copy keeps a block and its parity consistent, even if the caller reuses its buffer. */
const copyBytes = (content: unknown): Uint8Array => {
  const isByteList = Array.isArray(content) && content.every((item) => item === (item & 0xff));
  const bytes = isByteList ? content : viewBytes(content);
  if (bytes === undefined)
    throw new RaidError("a block must be a Uint8Array: convert text with Buffer.from");
  return Uint8Array.from(bytes);
};

/** Computes the parity of blocks, or recovers the missing block from the others and the parity. */
const xorBlocks = (blocks: readonly Uint8Array[]): Uint8Array => {
  const sum = Uint8Array.from(blocks[0]);
  for (const block of blocks.slice(1)) for (let i = 0; i < sum.length; i++) sum[i] ^= block[i];
  return sum;
};
