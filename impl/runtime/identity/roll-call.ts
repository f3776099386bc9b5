// Decides how long a starting node waits for its peers, which check that its folder is not outdated.
import type { NodeId } from "../core.ts";

/** Waits until each of a list of nodes has been reported once. */
export interface RollCall {
  heard(node: NodeId): void;
  /** Resolves when `heard` has been called for every node. */
  readonly done: Promise<unknown>;
}

export const createRollCall = (nodes: readonly NodeId[]): RollCall => {
  const waiting = new Map<NodeId, () => void>();
  return {
    heard: (node) => waiting.get(node)?.(),
    done: Promise.all(
      nodes.map((node) => new Promise<void>((resolve) => waiting.set(node, resolve))),
    ),
  };
};

/** The time that the other peers get once a majority has vouched for the node. */
const GRACE_MS = 1_000;

export interface MajorityRollCall extends RollCall {
  /**
   * Reports a peer that has accepted this node's folder, and saw the node stop. Any other peer may
   * have missed the writes that the folder lacks.
   */
  vouched(peer: NodeId): void;
}

/**
 * Creates a roll call that also ends soon after a majority of `voters` vouches for this node. The
 * cluster may need this node to serve, so a frozen peer must not hold it up for a whole timeout.
 */
export const createMajorityRollCall = (
  self: NodeId,
  peers: readonly NodeId[],
  voters: readonly NodeId[],
): MajorityRollCall => {
  const all = createRollCall(peers);
  const missing = new Set(voters.filter((voter) => voter !== self));
  const giveUp = (): void => {
    for (const peer of peers) all.heard(peer);
  };
  const hasMajority = (): boolean => 2 * missing.size < voters.length;
  return {
    ...all,
    vouched: (peer) => {
      if (missing.delete(peer) && hasMajority()) setTimeout(giveUp, GRACE_MS).unref();
    },
  };
};
