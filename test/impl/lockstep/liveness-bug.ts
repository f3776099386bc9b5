// Helpers for the seeded bugs in liveness-bugs/, which has a file for each plan. Each bug breaks a
// liveness property that its protocol's page promises. Most take no wrong step, so only a plan's
// conditions for the end of a run can find them.
import type { ConformancePlan } from "../../../impl/kit/conformance/conformance-plan.mapping.ts";
import { mutate } from "../../../impl/kit/protocol.ts";
import type { Untyped } from "../kit/machine/clusters.ts";

export interface LivenessBug {
  readonly plan: ConformancePlan;
  /** The setup that finds it (default: the first). */
  readonly setup?: string;
  /** The size of the cluster (default: 3). */
  readonly nodes?: number;
  /** What the report must say is missing. */
  readonly report: RegExp;
  /** Whether the comparison with the spec finds it too. */
  readonly alsoDiverges?: boolean;
}

/** A timer's handler runs, but does not set the timer again. */
export const firingOnce = (protocol: Untyped, type: string): Untyped => {
  const expire = (node: Untyped, timer: Untyped) => {
    protocol.expire[type](node, timer);
    node.cancel(timer);
  };
  return mutate(protocol, { expire: { [type]: expire } });
};

export const skippingTimer = (
  protocol: Untyped,
  type: string,
  isSkipped: (node: Untyped, timer: Untyped) => boolean,
): Untyped => {
  const expire = (node: Untyped, timer: Untyped) => {
    if (!isSkipped(node, timer)) protocol.expire[type](node, timer);
  };
  return mutate(protocol, { expire: { [type]: expire } });
};

export const ignoringMessages = (
  protocol: Untyped,
  type: string,
  isIgnored: (node: Untyped, message: Untyped, from: string) => boolean = () => true,
): Untyped => {
  const receive = (node: Untyped, message: Untyped, from: string) => {
    if (!isIgnored(node, message, from)) protocol.receive[type](node, message, from);
  };
  return mutate(protocol, { receive: { [type]: receive } });
};

/** A heartbeat is a message without entries. Its field is read as 0. */
export const ignoringHeartbeatField = (protocol: Untyped, type: string, field: string): Untyped => {
  const receive = (node: Untyped, message: Untyped, from: string) =>
    protocol.receive[type](
      node,
      message.entries.length > 0 ? message : { ...message, [field]: 0 },
      from,
    );
  return mutate(protocol, { receive: { [type]: receive } });
};

/** Of three nodes, the only quorum is then a and b. */
export const withFixedQuorum = (protocol: Untyped, reply: string): Untyped =>
  ignoringMessages(protocol, reply, (_node, _message, from) => from === "c");

export const trustingTheLeader = (protocol: Untyped): Untyped =>
  skippingTimer(protocol, "election", ({ state, self }) => ![null, self].includes(state.leader));

export const AFTER_A_CRASH = /crashed for good/;
