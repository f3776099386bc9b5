// Remembers why peers refuse this node, so that its status can explain why it does not serve.
import type { NodeId } from "../core.ts";
import type { NodeStatus } from "../status.ts";
import type { TransportEvent } from "../tcp/transport-event.ts";

type Peers = NodeStatus["peers"];

export class PeerRefusals {
  readonly #reasons = new Map<NodeId, string>();

  record(event: Extract<TransportEvent, { readonly kind: "connected" | "unreachable" }>): void {
    const refusal = event.kind === "unreachable" ? event.refusal : undefined;
    if (refusal === undefined || refusal.code === "busy" || refusal.code === "late")
      this.#reasons.delete(event.peer);
    else this.#reasons.set(event.peer, refusal.why);
  }

  forget(peer: NodeId): void {
    this.#reasons.delete(peer);
  }

  /** Adds `refusal` to the status of each peer that has one. */
  annotate(peers: Peers): Peers {
    const entries = Object.entries(peers).map(([peer, status]) => {
      const refusal = this.#reasons.get(peer);
      return [peer, refusal === undefined ? status : { ...status, refusal }];
    });
    return Object.fromEntries(entries);
  }

  /** One peer that refuses may itself be wrong or lag, so the alarm needs more of them than accept. */
  findAlarm(connectedCount: number): string | undefined {
    if (this.#reasons.size <= connectedCount) return undefined;
    const [why] = this.#reasons.values();
    return `this node is refused by ${[...this.#reasons.keys()].sort().join(", ")}: ${why}`;
  }
}
