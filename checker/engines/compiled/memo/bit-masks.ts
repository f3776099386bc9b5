/** How many bits are set. */
export const popCount = (bits: number): number => {
  let count = 0;
  for (let rest = bits; rest !== 0; rest &= rest - 1) count++;
  return count;
};

export const countBits = (reads: ReadonlyMap<number, number>): number =>
  [...reads.values()].reduce((sum, mask) => sum + popCount(mask), 0);

export const countCommonBits = (
  one: ReadonlyMap<number, number>,
  other: ReadonlyMap<number, number>,
): number =>
  [...one].reduce((sum, [word, mask]) => sum + popCount(mask & (other.get(word) ?? 0)), 0);

export const unionMasks = (
  one: ReadonlyMap<number, number>,
  other: ReadonlyMap<number, number>,
): Map<number, number> => {
  const union = new Map(one);
  for (const [word, mask] of other) union.set(word, (union.get(word) ?? 0) | mask);
  return union;
};
