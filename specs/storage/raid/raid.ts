/**
 * RAID: data is stored redundantly on several disks, so that all of it can still be read after the loss of any one disk.
 *
 * Mirroring keeps a copy of each block on a second disk. With parity, the bits of a stripe always have an even sum, so the
 * bit of a failed disk can be computed from the others. The parity is either on a dedicated disk or rotates over all disks,
 * which spreads the writes. A block and its copy or parity are written in two steps. After a crash between them the parity is
 * wrong, and a disk that fails later is rebuilt with wrong data. This is the write hole, and a journal closes it.
 *
 * Source:     Patterson, Gibson and Katz, "A Case for Redundant Arrays of Inexpensive Disks (RAID)", SIGMOD 1988: levels 1, 4
 *             and 5.
 * Simplified: A block is one bit, and one block is written at a time. A failed disk is replaced at once by an empty one. The
 *             journal holds the new block and its new parity. It survives crashes and is not on these disks.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import { boolean, ghost, mapOf, optional, type Read, range, record, setOf, spec, typed } from "../../language/index.ts";
import { disksNeeded, type Layout, othersOf, placeOf } from "./raid-layout.ts";

export interface Raid {
  readonly layout: Layout;
  /** The number of disks that the data alone would fill. */
  readonly data: number;
  readonly stripes: number;
  /** The machine may crash. With a journal, it finishes the interrupted write afterwards. */
  readonly crashes?: "with-journal" | "without-journal";
}

export const raid = ({ layout, data, stripes, crashes }: Raid) => {
  expectOneOf("layout", layout, ["mirrored", "fixed-parity", "rotating-parity"]);
  if (crashes !== undefined) expectOneOf("crashes", crashes, ["with-journal", "without-journal"]);
  const Disk = range(0, disksNeeded(layout, data) - 1);
  const Stripe = range(0, stripes - 1);
  const Block = range(0, data * stripes - 1);
  const place = (block: number) => placeOf(layout, data, block);

  const state = {
    disk: mapOf(
      Disk,
      record({
        bit: mapOf(Stripe, boolean),
        /** The stripes that are still to be rebuilt after the disk was replaced. */
        lost: setOf(Stripe),
      }),
    ),
    /** The write in progress: the new bits of the block and of its copy or parity, and the disks still to be written. */
    write: record({ block: optional(Block), bit: boolean, check: boolean, left: setOf(Disk) }),
    history: ghost({
      written: mapOf(Block, boolean),
      /** The blocks whose write was interrupted by a crash. They may have either value. */
      unsure: setOf(Block),
    }),
  };
  type State = Omit<Read<typeof state>, "history">;

  const isOdd = (bits: readonly boolean[]) => bits.filter((bit) => bit).length % 2 === 1;
  const read = (s: State, disk: number, stripe: number): boolean =>
    s.disk[disk].lost.has(stripe)
      ? isOdd(othersOf(layout, data, disk).map((other) => s.disk[other].bit[stripe]))
      : s.disk[disk].bit[stripe];
  const isIdle = (s: State) => s.write.block === null;
  const isWhole = (s: State) => Disk.every((d) => s.disk[d].lost.size === 0);

  return spec({
    name: "raid",

    state,

    init: {
      disk: { bit: false, lost: [] },
      write: { block: null, bit: false, check: false, left: [] },
      history: { written: false, unsure: [] },
    },

    actions: {
      /** A client changes a block. The new parity is computed from the old one, without reading the other disks. */
      begin: {
        params: { block: Block },
        guard: isIdle,
        effect: (s, { block }) => {
          const { stripe, disk, check } = place(block);
          s.write.block = block;
          s.write.bit = !read(s, disk, stripe);
          s.write.check = layout === "mirrored" ? s.write.bit : !read(s, check, stripe);
          s.write.left.assign([disk, check]);
        },
      },

      writeDisk: {
        params: { d: Disk },
        guard: (s, { d }) => s.write.left.has(d),
        effect: (s, { d }) => {
          const { stripe, disk } = place(s.write.block!);
          s.disk[d].bit[stripe] = d === disk ? s.write.bit : s.write.check;
          s.disk[d].lost.remove(stripe);
          s.write.left.remove(d);
        },
      },

      end: {
        guard: { writing: (s) => !isIdle(s), written: (s) => s.write.left.size === 0 },
        effect: (s) => {
          const block = s.write.block!;
          s.history.written[block] = s.write.bit;
          s.history.unsure.remove(block);
          s.write.block = null;
          s.write.bit = false;
          s.write.check = false;
        },
      },

      rebuild: {
        params: { d: Disk, stripe: Stripe },
        guard: { lost: (s, { d, stripe }) => s.disk[d].lost.has(stripe), idle: isIdle },
        effect: (s, { d, stripe }) => {
          s.disk[d].bit[stripe] = read(s, d, stripe);
          s.disk[d].lost.remove(stripe);
        },
      },

      /** Without a journal, copies and parity are recomputed after a crash, if no disk is missing. */
      resynchronise: {
        when: crashes === "without-journal",
        params: { block: Block },
        guard: { idle: isIdle, whole: isWhole },
        effect: (s, { block }) => {
          const { stripe, check } = place(block);
          s.disk[check].bit[stripe] = isOdd(othersOf(layout, data, check).map((other) => s.disk[other].bit[stripe]));
        },
      },

      // The environment.

      fail: {
        role: "fault",
        environment: true,
        params: { d: Disk },
        guard: { oneAtATime: isWhole },
        effect: (s, { d }) => {
          for (const stripe of Stripe) s.disk[d].bit[stripe] = false;
          s.disk[d].lost.assign(Stripe);
        },
      },

      crash: {
        when: crashes !== undefined,
        role: "fault",
        environment: true,
        guard: (s) => !isIdle(s),
        effect: (s) => {
          const block = s.write.block!;
          const { disk, check } = place(block);
          if (crashes === "with-journal") {
            s.write.left.assign([disk, check]);
            return;
          }
          s.history.unsure.add(block);
          s.write.block = null;
          s.write.bit = false;
          s.write.check = false;
          s.write.left.clear();
        },
      },
    },

    derived: {
      /** The value that a read of each block would return. */
      readOfBlock: typed(mapOf(Block, boolean), (s) => (block) => read(s, place(block).disk, place(block).stripe)),
    },

    invariants: {
      /** Between writes, reading a block returns the value last written to it, even if a disk has failed. */
      readable: (s) =>
        !isIdle(s) ||
        Block.every((block) => {
          const { stripe, disk } = place(block);
          return s.history.unsure.has(block) || read(s, disk, stripe) === s.history.written[block];
        }),
    },

    witnesses: {
      /** A block is reconstructed from the other disks, because its own disk has failed. */
      reconstructed: (s) =>
        isIdle(s) && Block.some((block) => s.history.written[block] && s.disk[place(block).disk].lost.has(place(block).stripe)),
    },
  });
};
