import type { Cluster, ClusterEvent } from "../../../impl/runtime/cluster.ts";
import type { Protocol } from "../../../impl/runtime/core.ts";

/** Records reach a disk one at a time, so that a step is only a few of the spec's. The disks still come to all the same contents. */
export const recordByRecord = <P extends Protocol>(
  { action, args }: ClusterEvent<P>,
  { nodes }: Cluster<P>,
): boolean => {
  if (action === "sync") return args.lsn === nodes[args.node].disk.lsn + 1;
  return action !== "crash" || args.lsn === nodes[args.node].disk.lsn;
};
