// Where the blocks of an array are, as in specs/storage/raid-layout.ts. Disks, blocks and stripes are numbered from 0.

/** 1: every disk has a mirror. 4: one disk has the parity of all others. 5: the parity is spread over all disks. */
export type RaidLevel = 1 | 4 | 5;

export interface BlockLocation {
  readonly stripe: number;
  readonly disk: number;
  /** The disk with the copy of the block, or with the parity of its stripe. */
  readonly check: number;
}

/** How many of the disks the data alone would fill. */
export const countDataDisks = (level: RaidLevel, disks: number): number =>
  level === 1 ? disks / 2 : disks - 1;

export const locateBlock = (level: RaidLevel, disks: number, block: number): BlockLocation => {
  const data = countDataDisks(level, disks);
  const stripe = Math.floor(block / data);
  const disk = block % data;
  if (level === 1) return { stripe, disk, check: disk + data };
  const check = level === 4 ? data : data - (stripe % disks);
  return { stripe, disk: disk < check ? disk : disk + 1, check };
};

/** The disks whose exclusive or is the content of a lost one. */
export const recoveryDisks = (level: RaidLevel, disks: number, lost: number): readonly number[] =>
  level === 1
    ? [(lost + disks / 2) % disks]
    : Array.from({ length: disks }, (_, disk) => disk).filter((disk) => disk !== lost);
