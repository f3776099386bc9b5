// The replicas that each consistency level requires, if the replicas are in two data centers of equal size.

export const LEVELS = ["ONE", "LOCAL_QUORUM", "QUORUM", "ALL"] as const;
export type Level = (typeof LEVELS)[number];

/** Returns how many replicas must respond. */
export const quorumSize = (level: Level, replicasInEach: number): number =>
  ({ ONE: 1, LOCAL_QUORUM: Math.floor(replicasInEach / 2) + 1, QUORUM: replicasInEach + 1, ALL: 2 * replicasInEach })[level];

/** Returns whether a replica's response counts, given the data centers of the client and the replica. */
export const isCounted = <Center>(level: Level, ofClient: Center, ofReplica: Center): boolean =>
  level !== "LOCAL_QUORUM" || ofClient === ofReplica;
