// The long suite has no time for all large searches of the protocols in one night, so they take
// turns. `SEED_FACTOR=5` runs them all.
import { isLarge } from "../../large.ts";
import { sampleEvenly } from "../../support/sample-evenly.ts";

const LARGE_SEARCHES = [
  "bully-election",
  "cas-paxos",
  "gossip-membership",
  "hash-partitioning",
  "lock-service",
  "operation-based CRDTs",
  "paxos-commit",
  "quorum-replacement",
  "ring-election",
  "state-based CRDTs",
] as const;

const SEARCHES_PER_NIGHT = 2;

export type LargeSearch = (typeof LARGE_SEARCHES)[number];

/** Whether this is the long suite, and the search is in tonight's sample. */
export const hasTurn = (search: LargeSearch): boolean =>
  isLarge && sampleEvenly(LARGE_SEARCHES, SEARCHES_PER_NIGHT).includes(search);
