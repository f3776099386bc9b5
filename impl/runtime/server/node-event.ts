// The events of a running node, and the log lines that describe them to an operator.
import { match } from "ts-pattern";
import { escapeLines } from "../../../specs/language/text/escape-text.ts";
import type { Effect, Input, Lsn, NodeId, Protocol } from "../core.ts";
import type { Leadership } from "../status.ts";
import type { TransportEvent } from "../tcp/transport-event.ts";
import type { TornTail } from "../wal/recover.ts";

/** An event of a running node, for logging and tracing. */
export type NodeEvent<P extends Protocol> =
  | TransportEvent
  | {
      readonly kind: "opened";
      readonly incarnation: string;
      readonly lsn: Lsn;
      readonly records: number;
      readonly isNew: boolean;
    }
  /** A write that a crash had interrupted was removed. It had never been acknowledged. */
  | { readonly kind: "repaired"; readonly torn: TornTail }
  /** The log was stale and was moved to `folder`. The node restarts with an empty one. */
  | { readonly kind: "set-aside"; readonly folder: string }
  /** The core took a step. For the boot, `input` is undefined. */
  | {
      readonly kind: "step";
      readonly input: Input<P> | undefined;
      readonly effects: readonly Effect<P>[];
      readonly state: P["state"];
    }
  /** The core rejected an input as invalid. */
  | { readonly kind: "rejected"; readonly from: NodeId; readonly why: string }
  /** A report about the node's state machines or its peers. An alarm also appears in the node's status. */
  | {
      readonly kind: "machine";
      readonly level: "info" | "warning" | "alarm";
      readonly text: string;
    }
  /** The node's role, its leader or its term has changed. */
  | ({ readonly kind: "leadership" } & Leadership)
  | { readonly kind: "stopping" }
  | { readonly kind: "stopped" }
  | { readonly kind: "failed"; readonly error: Error };

/** Returns the log line of an event, or undefined if such events are too frequent to log. */
export const formatNodeEvent = <P extends Protocol>(event: NodeEvent<P>): string | undefined => {
  const line = event.kind === "step" ? undefined : formatLogLine(event);
  // A line may quote what a client or a peer has sent.
  return line && escapeLines(line);
};

const formatLogLine = <P extends Protocol>(
  event: Exclude<NodeEvent<P>, { readonly kind: "step" }>,
): string | undefined =>
  match<typeof event, string | undefined>(event)
    .with({ kind: "opened" }, ({ incarnation, lsn, records, isNew }) =>
      isNew
        ? `created a new log, incarnation ${incarnation}`
        : `opened the log of incarnation ${incarnation}: ${records} records, up to record ${lsn}`,
    )
    .with(
      { kind: "repaired" },
      ({ torn }) =>
        `removed an interrupted write of ${torn.bytes} bytes from ${torn.file} at byte ${torn.offset}: found ${torn.why}`,
    )
    .with(
      { kind: "set-aside" },
      ({ folder }) =>
        `the log was an older copy and was moved to ${folder}; this node counts toward quorums again once it has caught up from all the others`,
    )
    .with({ kind: "rejected" }, ({ from, why }) => `ignored input from ${from}: ${why}`)
    .with({ kind: "listening" }, ({ address }) => `listening at ${address}`)
    .with(
      { kind: "unprotected" },
      ({ address }) =>
        `WARNING: ${address} can be reached from other machines and does not use TLS, so anyone who can connect can read and change all data`,
    )
    .with({ kind: "connected" }, ({ peer, address }) => `connected to ${peer} at ${address}`)
    .with({ kind: "disconnected" }, ({ peer, why }) => `lost the connection to ${peer}: ${why}`)
    .with({ kind: "unreachable" }, ({ peer, address, why, attempt }) =>
      isPowerOfTwo(attempt)
        ? `cannot reach ${peer} at ${address}: ${why} (attempt ${attempt})`
        : undefined,
    )
    .with(
      { kind: "dropping" },
      ({ peer, waiting, dropped }) =>
        `${peer} is not keeping up: ${waiting} messages queued, ${dropped} dropped so far`,
    )
    .with({ kind: "backup" }, ({ remote }) => `${remote} asked for a backup`)
    .with(
      { kind: "two-addresses" },
      ({ peer, given, recorded }) =>
        `${peer} is listed at ${given}, but the cluster recorded ${recorded}, so both are tried; correct the list of peers, or record the new address with add-member`,
    )
    .with({ kind: "missed" }, ({ from }) => `${from} has dropped messages for this node`)
    .with({ kind: "unsendable" }, ({ to, why }) => `cannot send to ${to}: ${why}`)
    .with(
      { kind: "accepted" },
      ({ role, from, remote }) => `${role} ${from} connected from ${remote}`,
    )
    .with(
      { kind: "closed" },
      ({ from, remote, why }) =>
        `closed the connection of ${from ? `${from} at ` : ""}${remote}: ${why}`,
    )
    .with({ kind: "machine" }, ({ level, text }) =>
      level === "info" ? text : `${level.toUpperCase()}: ${text}`,
    )
    .with(
      { kind: "leadership" },
      ({ role, leader, term }) =>
        `term ${term}: now ${role}, ${leader === null ? "no leader is known" : `the leader is ${leader}`}`,
    )
    .with({ kind: "stopping" }, () => "stopping")
    .with({ kind: "stopped" }, () => "stopped")
    .with({ kind: "failed" }, ({ error }) => `failed: ${error.message}`)
    .exhaustive();

const isPowerOfTwo = (number: number): boolean => (number & (number - 1)) === 0;
