import type { Cluster, ClusterEvent } from "../../../impl/runtime/cluster.ts";
import type { Protocol } from "../../../impl/runtime/core.ts";

/**
 * Allows only events that sync one record at a time, so that each maps to few spec actions. The
 * same disk contents remain reachable.
 */
export const recordByRecord = <P extends Protocol>(
  { action, args }: ClusterEvent<P>,
  { nodes }: Cluster<P>,
): boolean => {
  if (action === "sync") return args.lsn === nodes[args.node].disk.lsn + 1;
  return action !== "crash" || args.lsn === nodes[args.node].disk.lsn;
};
