/**
 * Seeds that do not change with `TEST_SEED`, for runs whose coverage is recorded, and for the search
 * for a seeded bug. Such a search starts at a seed that is known to find the bug, and goes on if a
 * change to the protocol has made that run pass.
 */
export const listFixedSeeds = (count: number, first = 0): number[] =>
  Array.from({ length: count }, (_, i) => first + i);
