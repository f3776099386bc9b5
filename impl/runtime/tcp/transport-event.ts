// The events that the transport reports. server/node-event.ts turns them into log lines.
import type { NodeId } from "../core.ts";
import type { Refusal } from "./refusal.ts";

/** A change in a node's connections, or a message that could not be delivered. */
export type TransportEvent =
  | { readonly kind: "listening"; readonly address: string }
  /** The node is reachable from other machines and does not use TLS, as `insecure` allows. */
  | { readonly kind: "unprotected"; readonly address: string }
  | { readonly kind: "connected"; readonly peer: NodeId; readonly address: string }
  | { readonly kind: "disconnected"; readonly peer: NodeId; readonly why: string }
  /** An attempt to connect failed. `attempt` counts consecutive failures. */
  | {
      readonly kind: "unreachable";
      readonly peer: NodeId;
      readonly address: string;
      readonly why: string;
      readonly attempt: number;
      readonly refusal?: Refusal;
    }
  /** A peer's queue overflowed. This is reported once until the queue has drained. */
  | {
      readonly kind: "dropping";
      readonly peer: NodeId;
      readonly waiting: number;
      readonly dropped: number;
    }
  /** A peer has dropped messages for this node. */
  | { readonly kind: "missed"; readonly from: NodeId }
  /** A message or a result could not be encoded. */
  | { readonly kind: "unsendable"; readonly to: string; readonly why: string }
  /** An incoming connection was accepted. `from` is a node's name or a client's session. */
  | {
      readonly kind: "accepted";
      readonly from: string;
      readonly role: "node" | "client";
      readonly remote: string;
    }
  /** An operator has asked for a backup. */
  | { readonly kind: "backup"; readonly remote: string }
  /** The operator gave one address for a peer, and the cluster has recorded another. */
  | {
      readonly kind: "two-addresses";
      readonly peer: NodeId;
      readonly given: string;
      readonly recorded: string;
    }
  /** An incoming connection ended. `from` is missing if its hello was never accepted. */
  | {
      readonly kind: "closed";
      readonly from?: string;
      readonly remote: string;
      readonly why: string;
    };
