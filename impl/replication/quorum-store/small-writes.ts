// A `cas` asks enough replicas to see every write that has the nodes' W. A "small write" names a
// lower `w`, so a `cas` may miss it, and then stores its own outcome over it.
//
// That cannot always be prevented. If one isolated replica may acknowledge a write, and a majority
// may complete a `cas`, the two need never hear of each other. So a small write waits for more
// replicas where that costs no availability, and otherwise its result says what it risks.
import type { QuorumStoreConfig } from "./config.ts";
import type { Version } from "./copies.ts";
import type { Result } from "./schema.ts";
import type { Operation } from "./state.ts";

/** Every claim overlaps the other claims, and the nodes' read and write quorums. */
export const getMinClaimQuorum = ({ nodes, read, write }: QuorumStoreConfig): number => {
  const all = nodes.length;
  return Math.max(Math.floor(all / 2) + 1, all - read + 1, all - write + 1);
};

/** Returns the smallest number of replicas that overlaps every claim. */
const getOverlappingQuorum = (config: QuorumStoreConfig): number =>
  config.nodes.length - getMinClaimQuorum(config) + 1;

/**
 * Raises a write's `w` so that every claim sees it, unless it would then need more replicas than it
 * has asked for their versions. A write that asks that many also learns of every finished `cas`.
 */
export const overlapClaims = (config: QuorumStoreConfig, operation: Operation): Operation => {
  const w = getOverlappingQuorum(config);
  return operation.w < w && operation.r >= w ? { ...operation, w } : operation;
};

/** Returns the `r` that a `cas` must name to see a finished write, if it must name one. */
export const findMinRead = (config: QuorumStoreConfig, { w }: Operation): number | undefined =>
  w < getOverlappingQuorum(config) ? config.nodes.length - w + 1 : undefined;

export const toWrittenResult = (version: Version, minRead: number | undefined): Result =>
  minRead === undefined ? { type: "written", version } : { type: "written", version, minRead };
