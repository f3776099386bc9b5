import type { NodeId, Protocol } from "../runtime/core.ts";
import type { NodeEvent } from "../runtime/server/node-event.ts";

interface ReadinessListener {
  ready(): void;
  /** Every other node refuses this one; it goes on trying. */
  refused(why: string): void;
}

/**
 * A node that all others refuse is not ready, whatever it may do itself. So each is heard first, unless one is away: then nothing is
 * known against this node. `listening` is to be called once it runs.
 */
export const createReadinessTracker = (peers: readonly NodeId[], telling: ReadinessListener) => {
  const refusing = new Set<NodeId>();
  let isReady = false;
  const ready = (): void => {
    if (!isReady) telling.ready();
    isReady = true;
  };
  return {
    event: <P extends Protocol>(event: NodeEvent<P>): void => {
      if (isReady) return;
      if (event.kind === "connected") return ready();
      if (event.kind !== "unreachable") return;
      const { peer, refusal, why } = event;
      if (refusal === undefined || refusal.code === "busy" || refusal.code === "late")
        return ready();
      if (refusing.has(peer)) return;
      refusing.add(peer);
      if (refusing.size === peers.length) telling.refused(why);
    },
    listening: (patienceMs: number): void => {
      if (peers.length === 0) return ready();
      setTimeout(() => {
        if (refusing.size < peers.length) ready();
      }, patienceMs).unref();
    },
  };
};
