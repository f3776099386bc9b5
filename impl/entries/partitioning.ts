// `quorate/partitioning`: assigns keys to nodes by a hash ring or by key ranges.
export {
  type HashRing,
  type HashRingOptions,
  hashRing,
  type RingMove,
  type RingRange,
} from "../partitioning/consistent-hashing/consistent-hashing.ts";
export { type OwnedRanges, ownedRanges } from "../partitioning/range-partitioning/owned-ranges.ts";
export {
  type OwnedRange,
  type RangeTable,
  rangeTable,
} from "../partitioning/range-partitioning/range-table.ts";
