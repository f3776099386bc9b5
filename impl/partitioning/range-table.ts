/**
 * A table that says which range of keys belongs to which owner. Ranges are split, merged, and moved to other owners under a new epoch.
 *
 * Tables are immutable plain JSON: each function returns a new one. Owners are numbers. The keys of a range go from its `from` up
 * to the start of the next range.
 *
 * Source: Chang et al., "Bigtable: A Distributed Storage System for Structured Data", OSDI 2006, section 5.
 * Spec:   specs/partitioning/range-partitioning.ts, the directory; `owned-ranges.ts` is the owner's side.
 */
export interface OwnedRange {
  readonly from: string;
  readonly owner: number;
  /** Increases with each change of owner. */
  readonly epoch: number;
}

/** In the order of their keys. The first range starts at the empty key, so every key has a range. */
export type RangeTable<R extends OwnedRange = OwnedRange> = readonly R[];

const rangeOf = <R extends OwnedRange>(table: RangeTable<R>, key: string): R =>
  table.findLast(({ from }) => from <= key) ?? table[0];

/** The first key after the range; null for the last range. */
const untilOf = (table: RangeTable, { from }: OwnedRange): string | null =>
  table.find((other) => other.from > from)?.from ?? null;

/** Both halves keep the owner and the epoch. */
const split = <R extends OwnedRange>(table: RangeTable<R>, key: string): RangeTable<R> => {
  const whole = rangeOf(table, key);
  return whole.from === key
    ? table
    : table.flatMap((range) => (range === whole ? [range, { ...range, from: key }] : [range]));
};

/** Merges the range that starts at the key into the one before it, if both have the same owner. The greater epoch counts for both. */
const merge = <R extends OwnedRange>(table: RangeTable<R>, key: string): RangeTable<R> => {
  const place = table.findIndex(({ from }) => from === key);
  if (place < 1 || table[place - 1].owner !== table[place].owner) return table;
  const epoch = Math.max(table[place - 1].epoch, table[place].epoch);
  return [...table.slice(0, place - 1), { ...table[place - 1], epoch }, ...table.slice(place + 1)];
};

/** Gives the range that starts at the key to another owner. */
const move = <R extends OwnedRange>(
  table: RangeTable<R>,
  key: string,
  owner: number,
): RangeTable<R> =>
  table.map((range) => (range.from === key ? { ...range, owner, epoch: range.epoch + 1 } : range));

export const rangeTable = { rangeOf, untilOf, split, merge, move } as const;
