// Spreads a sweep whose items differ much in cost over the nights of the long suite.
import { sampleEvenly } from "../support/sample-evenly.ts";

/** Every item comes up within this many nights. A `SEED_FACTOR` of this size selects them all. */
export const NIGHTS = 30;

/**
 * Splits the items into `count` shares of about equal cost. The costliest go first, each into the
 * cheapest share so far, so an item that exceeds the average share gets one to itself.
 */
export const splitByCost = <T>(
  items: readonly T[],
  costOf: (item: T) => number,
  count: number,
): T[][] => {
  const shares = Array.from({ length: count }, () => ({ items: [] as T[], cost: 0 }));
  for (const item of items.toSorted((one, other) => costOf(other) - costOf(one))) {
    const cheapest = shares.reduce((best, share) => (share.cost < best.cost ? share : best));
    cheapest.items.push(item);
    cheapest.cost += costOf(item);
  }
  return shares.map((share) => share.items).filter((share) => share.length > 0);
};

/** Returns tonight's share of the items, in their order. Without `costOf`, all cost the same. */
export const sampleByCost = <T>(
  items: readonly T[],
  costOf: (item: T) => number = () => 1,
): T[] => {
  const selected = new Set(sampleEvenly(splitByCost(items, costOf, NIGHTS), 1).flat());
  return items.filter((item) => selected.has(item));
};
