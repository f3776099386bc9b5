/**
 * The directory's side of range partitioning: a table of which owner has which range of keys.
 * Ranges can be split, merged, and moved under a new epoch. owned-ranges.ts is the owner's side.
 *
 * Source: Chang et al., "Bigtable: A Distributed Storage System for Structured Data", OSDI 2006,
 *         section 5.
 * Spec:   specs/partitioning/range-partitioning/range-partitioning.ts, the directory.
 */

/** A range of keys and its owner. */
export interface OwnedRange {
  /** The first key. The range extends up to the start of the next range. */
  readonly from: string;
  /** The number of the owner. */
  readonly owner: number;
  /** Increases with each change of owner. */
  readonly epoch: number;
}

/** Sorted ranges, as immutable, plain JSON. The first starts at "", so every key has a range. */
export type RangeTable<R extends OwnedRange = OwnedRange> = readonly R[];

/** Returns the range that contains a key. */
const rangeOf = <R extends OwnedRange>(table: RangeTable<R>, key: string): R => {
  if (key === undefined || key === null)
    throw new TypeError(`expected a key, got ${key}. Pass a string.`);
  return table.findLast(({ from }) => from <= key) ?? table[0];
};

/** Returns the first key after the range, or null for the last range. */
const untilOf = (table: RangeTable, { from }: OwnedRange): string | null =>
  table.find((other) => other.from > from)?.from ?? null;

/** Splits a range at the key. Both halves keep the owner and the epoch. */
const split = <R extends OwnedRange>(table: RangeTable<R>, key: string): RangeTable<R> => {
  const whole = rangeOf(table, key);
  return whole.from === key
    ? table
    : table.flatMap((range) => (range === whole ? [range, { ...range, from: key }] : [range]));
};

/**
 * Merges the range that starts at the key into the one before it, if both have the same owner. The
 * merged range gets the greater epoch.
 */
const merge = <R extends OwnedRange>(table: RangeTable<R>, key: string): RangeTable<R> => {
  const index = table.findIndex(({ from }) => from === key);
  if (index < 1 || table[index - 1].owner !== table[index].owner) return table;
  const epoch = Math.max(table[index - 1].epoch, table[index].epoch);
  return [...table.slice(0, index - 1), { ...table[index - 1], epoch }, ...table.slice(index + 1)];
};

/** Gives the whole range that contains the key to another owner. */
const move = <R extends OwnedRange>(
  table: RangeTable<R>,
  key: string,
  owner: number,
): RangeTable<R> => {
  const moved = rangeOf(table, key);
  return table.map((range) =>
    range === moved ? { ...range, owner, epoch: range.epoch + 1 } : range,
  );
};

/** Looks up, splits, merges and moves key ranges. Each change returns a new table. */
export const rangeTable = { rangeOf, untilOf, split, merge, move } as const;
