// RAID over files: any one of them can be lost, and all blocks can still be read. The protocol is specs/storage/raid.ts.
import { randomUUID } from "node:crypto";
import { type Disks, fileDisks } from "./disks.ts";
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

/** An array that cannot be created or opened, or that has lost more than one disk. */
export class RaidError extends Error {
  override name = "RaidError";
}

export interface RaidFiles {
  /** The files that are the disks, always in the same order. Put them on different devices. */
  readonly disks: readonly string[];
  /** A small file, on none of these devices. */
  readonly journal: string;
}

export interface RaidOptions extends RaidFiles {
  readonly level: RaidLevel;
  readonly blocks: number;
  readonly blockSize?: number;
}

export interface Raid {
  readonly blocks: number;
  readonly blockSize: number;
  /** The file that is lost and not yet rebuilt. */
  readonly lost: string | undefined;
  read(block: number): Promise<Uint8Array>;
  /** When done, the block is on disk. After a crash it has its old content or the new one. */
  write(block: number, bytes: Uint8Array): Promise<void>;
  /** Makes the lost file anew from the others. Blocks can be read and written meanwhile. */
  rebuild(): Promise<void>;
  close(): Promise<void>;
}

/** Creates the files of an array. Blocks that were never written are zeros. */
export const createRaid = async (options: RaidOptions, files: Disks = fileDisks): Promise<Raid> => {
  const { level, blocks, blockSize = 4096, disks, journal } = options;
  const problem =
    (![1, 4, 5].includes(level) && "the level is 1, 4 or 5") ||
    (level === 1 &&
      (disks.length < 2 || disks.length % 2 === 1) &&
      "level 1 needs an even number of disks") ||
    (level !== 1 && disks.length < 3 && `level ${level} needs at least 3 disks`) ||
    (new Set([...disks, journal]).size <= disks.length &&
      "each disk and the journal need a file of their own") ||
    (!(Number.isSafeInteger(blocks) && blocks > 0) &&
      "the number of blocks is a whole number from 1") ||
    (!(Number.isSafeInteger(blockSize) && blockSize > 0) &&
      "the size of a block is a whole number from 1");
  if (problem) throw new RaidError(problem);
  for (const path of [...disks, journal]) {
    const existing = await files.open(path);
    await existing?.close();
    if (existing) throw new RaidError(`${path} exists: open the array, or name other files`);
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
    const made = await files.create(path);
    await writeHeader(made, { ...header, disk });
    await made.close();
  }
  return openRaid(options, files);
};

/** Opens an array of which at most one file is missing, and finishes the write that a crash has interrupted. */
export const openRaid = async (
  { disks: paths, journal: journalPath }: RaidFiles,
  files: Disks = fileDisks,
): Promise<Raid> => {
  const disks = await Promise.all(paths.map((path) => files.open(path)));
  const headers = await Promise.all(disks.map((disk) => disk && readHeader(disk)));
  const journal = await files.open(journalPath);
  const closeAll = async () =>
    void (await Promise.all([...disks, journal].map((disk) => disk?.close())));
  const refuse = async (why: string): Promise<never> => {
    await closeAll();
    throw new RaidError(why);
  };
  const [latest] = headers
    .flatMap((header) => header ?? [])
    .sort((a, b) => b.generation - a.generation);
  if (latest === undefined) return refuse(`no array is in ${paths.join(", ")}`);
  if (latest.disks !== paths.length)
    return refuse(`the array has ${latest.disks} disks, not ${paths.length}`);
  for (const [i, header] of headers.entries())
    if (header && (header.array !== latest.array || header.disk !== i))
      return refuse(
        `${paths[i]} is disk ${header.disk + 1} of ${header.array === latest.array ? "the" : "another"} array`,
      );
  const missing = headers.flatMap((header, i) =>
    header === undefined || i === latest.lost ? [i] : [],
  );
  if (missing.length > 1)
    return refuse(`${missing.map((i) => paths[i]).join(" and ")} are lost: only one disk can be`);
  if (journal === undefined) return refuse(`the journal ${journalPath} is missing`);

  const { array, level, blocks, blockSize } = latest;
  let { generation } = latest;
  let lost: number | undefined = latest.lost ?? undefined;
  /** The stripes of the lost disk that are rebuilt. */
  let rebuilt = 0;
  const at = (stripe: number) => HEADER_BYTES + stripe * blockSize;
  const isLost = (disk: number, stripe: number) => disk === lost && stripe >= rebuilt;

  const note = async (change: { readonly lost: number | undefined }, first = 0): Promise<void> => {
    generation += 1;
    const header: Omit<RaidHeader, "disk"> = { ...latest, generation, lost: change.lost ?? null };
    for (let i = 0; i < disks.length; i++) {
      const disk = (first + i) % disks.length;
      if (disk !== change.lost) await writeHeader(disks[disk]!, { ...header, disk });
    }
  };
  /** The other disks know of the loss before they change: the lost one may come back with old data. */
  const lose = async (disk: number, cause?: unknown): Promise<void> => {
    if (lost !== undefined && lost !== disk)
      throw new RaidError(`${paths[disk]} fails, and ${paths[lost]} is lost already`, { cause });
    lost = disk;
    rebuilt = 0;
    await note({ lost });
  };

  const read = async (disk: number, stripe: number): Promise<Uint8Array> => {
    if (!isLost(disk, stripe)) {
      try {
        return await disks[disk]!.read(at(stripe), blockSize);
      } catch (error) {
        await lose(disk, error);
      }
    }
    const others: Uint8Array[] = [];
    for (const other of recoveryDisks(level, disks.length, disk)) {
      if (isLost(other, stripe)) throw new RaidError(`${paths[disk]} and ${paths[other]} are lost`);
      others.push(await disks[other]!.read(at(stripe), blockSize));
    }
    return xorBlocks(others);
  };
  const put = async ({ stripe, disk, check, block, checkBlock }: WriteIntent): Promise<void> => {
    for (const [target, bytes] of [
      [disk, block],
      [check, checkBlock],
    ] as const) {
      if (isLost(target, stripe)) continue;
      try {
        await disks[target]!.write(bytes, at(stripe));
        await disks[target]!.sync();
      } catch (error) {
        await lose(target, error);
      }
    }
  };

  let last: Promise<unknown> = Promise.resolve();
  const inTurn = <T>(run: () => Promise<T>): Promise<T> => {
    const next = last.then(run);
    last = next.catch(() => {});
    return next;
  };
  const known = (block: number): number => {
    if (Number.isInteger(block) && block >= 0 && block < blocks) return block;
    throw new RaidError(`there is no block ${block}: they have the numbers 0 to ${blocks - 1}`);
  };

  const rebuild = async (): Promise<void> => {
    const disk = lost;
    if (disk === undefined) return;
    const stripes = Math.ceil(blocks / countDataDisks(level, disks.length));
    const expectRebuilt = (count: number): void => {
      if (lost !== disk || rebuilt !== count)
        throw new RaidError(`${paths[disk]} has failed again while it was rebuilt`);
    };
    await inTurn(async () => {
      await disks[disk]?.close().catch(() => {});
      disks[disk] = await files.create(paths[disk]);
      rebuilt = 0;
    });
    for (let stripe = 0; stripe < stripes; stripe++)
      await inTurn(async () => {
        expectRebuilt(stripe);
        await disks[disk]!.write(await read(disk, stripe), at(stripe));
        rebuilt = stripe + 1;
      });
    await inTurn(async () => {
      expectRebuilt(stripes);
      await disks[disk]!.sync();
      // Its own header first: while it has none, it counts as lost.
      await note({ lost: undefined }, disk);
      lost = undefined;
    });
  };
  /** Callers share it: a second one would empty the disk that the first has filled. */
  let rebuilding: Promise<void> | undefined;

  // A crash may have come before all disks had the latest header. Each keeps its last two, so none may leave one out.
  for (const [i, header] of headers.entries())
    if (!missing.includes(i) && header!.generation < generation)
      await writeHeader(disks[i]!, { ...latest, disk: i });
  if (missing.length === 1 && latest.lost === null) await lose(missing[0]);
  const interrupted = await readIntent(journal, array, blockSize);
  if (interrupted !== undefined) await put(interrupted);

  return {
    blocks,
    blockSize,
    get lost() {
      return lost === undefined ? undefined : paths[lost];
    },
    read: (block) =>
      inTurn(() => {
        const { disk, stripe } = locateBlock(level, disks.length, known(block));
        return read(disk, stripe);
      }),
    write: (block, bytes) =>
      inTurn(async () => {
        const place = locateBlock(level, disks.length, known(block));
        if (bytes.length !== blockSize)
          throw new RaidError(`a block has ${blockSize} bytes, not ${bytes.length}`);
        const { disk, check, stripe } = place;
        const checkBlock =
          level === 1
            ? bytes
            : xorBlocks([bytes, await read(disk, stripe), await read(check, stripe)]);
        const intent = { ...place, block: Uint8Array.from(bytes), checkBlock };
        await writeIntent(journal, array, intent);
        await put(intent);
      }),
    rebuild: () => {
      rebuilding ??= rebuild().finally(() => {
        rebuilding = undefined;
      });
      return rebuilding;
    },
    close: () => inTurn(closeAll),
  };
};

/** Exclusive or: the parity of some blocks, or the one that is missing among them. */
const xorBlocks = (blocks: readonly Uint8Array[]): Uint8Array => {
  const sum = Uint8Array.from(blocks[0]);
  for (const block of blocks.slice(1)) for (let i = 0; i < sum.length; i++) sum[i] ^= block[i];
  return sum;
};
