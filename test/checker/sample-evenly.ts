import { seedCount } from "../large.ts";

/**
 * Picks `count` evenly spaced items, so that a sweep of the catalogue fits the long suite's time.
 * `SEED_FACTOR` multiplies the count, up to all items.
 */
export const sampleEvenly = <T>(items: readonly T[], count: number): T[] => {
  const length = Math.min(seedCount(count), items.length);
  return Array.from({ length }, (_, i) => items[Math.floor((i * items.length) / length)]);
};
