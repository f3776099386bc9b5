// The status of a node that runs several replication groups (groups.ts).
import type { CoreStatus } from "../runtime/status.ts";

/**
 * Sums up the groups' statuses. Only a leader knows how far its peers lag, so `behind` covers the
 * groups that this node leads. The node has no single role, since each group elects its own leader.
 */
export const combineStatuses = (groups: readonly CoreStatus[]): CoreStatus => {
  const behind = new Map<string, number>();
  for (const group of groups)
    for (const [peer, entries] of Object.entries(group.behind ?? {}))
      behind.set(peer, (behind.get(peer) ?? 0) + entries);
  const alarms = [...new Set(groups.flatMap((group) => group.alarms ?? []))];
  return {
    role: "node",
    behind: Object.fromEntries(behind),
    also: {
      groups: groups.length,
      leaderless: groups.filter(({ also }) => also?.leader === "none").length,
      committed: groups.reduce((sum, { also }) => sum + Number(also?.committed ?? 0), 0),
    },
    ...(alarms.length > 0 && { alarms }),
  };
};
