// Range tables, which map ranges of keys to nodes. These functions return new tables and never modify their arguments.

/** The keys from `from` up to the start of the next range in the table. */
export interface Range<N> {
  readonly from: number;
  readonly owner: N;
  /** Increases with each change of owner. */
  readonly epoch: number;
}

/** Ranges in the order of their keys. The first one starts at the lowest key, so every key has a range. */
export type RangeTable<N> = readonly Range<N>[];

/** The range that contains a key. */
export const rangeOf = <N>(table: RangeTable<N>, key: number): Range<N> => {
  const range = table.findLast(({ from }) => from <= key);
  if (range === undefined) throw new RangeError(`key ${key} lies before the first range of the table`);
  return range;
};

/** The first key after the range: the start of the next range, or `keys` for the last one. */
export const endOf = <N>(table: RangeTable<N>, range: Range<N>, keys: number): number =>
  table.find(({ from }) => from > range.from)?.from ?? keys;

/** Splits a range at a key. Both halves keep the owner and the epoch. */
export const split = <N>(table: RangeTable<N>, key: number): RangeTable<N> =>
  table.flatMap((range) => (range === rangeOf(table, key) && range.from < key ? [range, { ...range, from: key }] : [range]));

/** Merges the range that starts at a key into the preceding range. The result has the higher of the two epochs. */
export const merge = <N>(table: RangeTable<N>, key: number): RangeTable<N> => {
  const right = rangeOf(table, key);
  const left = rangeOf(table, key - 1);
  const joined = { ...left, epoch: Math.max(left.epoch, right.epoch) };
  return table.flatMap((range) => (range === right ? [] : [range === left ? joined : range]));
};

/** Assigns the range that starts at a key to another owner, under a new epoch. */
export const move = <N>(table: RangeTable<N>, key: number, owner: N): RangeTable<N> =>
  table.map((range) => (range.from === key ? { from: key, owner, epoch: range.epoch + 1 } : range));
