/** Whether this is the long suite, which uses larger instances and more seeds. */
export const isLarge: boolean = process.env.CONFORMANCE === "large";

const seedFactor = Number(process.env.SEED_FACTOR || 1);
if (!Number.isInteger(seedFactor) || seedFactor < 1)
  throw new Error(`SEED_FACTOR must be a positive integer, but is "${process.env.SEED_FACTOR}".`);

/** The number of random runs for a test of the long suite. `SEED_FACTOR` multiplies it. */
export const seedCount = (count: number): number => count * seedFactor;

/**
 * Seeds for a test that does not use fast-check. They start at 0, unless `TEST_SEED` selects a later
 * stretch, as the long suite does every night.
 */
export const listSeeds = (count: number): number[] => {
  const first = Math.abs(Number(process.env.TEST_SEED ?? 0)) * count;
  return Array.from({ length: count }, (_, i) => first + i);
};

const MAX_EXTRA_SEED_FACTOR = 20;

/**
 * Yields the seeds of `listSeeds(count)`, and then further ones until `isEnough` holds. Use it if a
 * test requires that its runs reach a rare case, which some nights' seeds would miss. It gives up
 * after twenty times as many seeds, so the test must still assert that the case was reached.
 */
export function* listSeedsUntil(count: number, isEnough: () => boolean): Iterable<number> {
  const [first] = listSeeds(count);
  for (let i = 0; i < count || (i < MAX_EXTRA_SEED_FACTOR * count && !isEnough()); i++)
    yield first + i;
}
