import { seedCount } from "../large.ts";

/**
 * Picks `count` evenly spaced items, so that a sweep of the catalogue fits the long suite's time.
 * The sample shifts with `TEST_SEED`, so nightly runs cover every item in turn. `SEED_FACTOR`
 * multiplies the count, up to all items.
 */
export const sampleEvenly = <T>(items: readonly T[], count: number): T[] => {
  const length = Math.min(seedCount(count), items.length);
  const offset = Math.abs(Number(process.env.TEST_SEED ?? 0));
  return Array.from(
    { length },
    (_, i) => items[(offset + Math.floor((i * items.length) / length)) % items.length],
  );
};
