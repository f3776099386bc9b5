// The layout of blocks on the disks of a RAID. Disks, blocks and stripes are numbered from 0. `data` is the number of disks
// that the data alone would fill.

export type Layout = "mirrored" | "fixed-parity" | "rotating-parity";

/** Mirroring doubles the disks. Parity adds one. */
export const disksNeeded = (layout: Layout, data: number): number => (layout === "mirrored" ? 2 * data : data + 1);

export interface Place {
  /** A stripe consists of the blocks at the same position on all disks. */
  readonly stripe: number;
  readonly disk: number;
  /** The disk with the copy of the block, or with the parity of its stripe. Each write of the block also writes this disk. */
  readonly check: number;
}

export const placeOf = (layout: Layout, data: number, block: number): Place => {
  const stripe = Math.floor(block / data);
  const disk = block % data;
  if (layout === "mirrored") return { stripe, disk, check: data + disk };
  if (layout === "fixed-parity") return { stripe, disk, check: data };
  const check = data - (stripe % (data + 1));
  return { stripe, disk: disk < check ? disk : disk + 1, check };
};

/** The disks from which a failed disk is rebuilt. Its bits are the XOR of theirs. */
export const othersOf = (layout: Layout, data: number, disk: number): readonly number[] =>
  layout === "mirrored"
    ? [(disk + data) % (2 * data)]
    : Array.from({ length: data + 1 }, (_, other) => other).filter((other) => other !== disk);
