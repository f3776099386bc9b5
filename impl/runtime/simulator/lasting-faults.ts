// The faults that last for a whole freeze, and what a protocol promises in spite of them.
import type { NodeId } from "../core.ts";
import type { Faults } from "./faults.ts";
import { FREEZE_ODDS } from "./freeze-odds.ts";
import { type Chooser, drawOneOf } from "./tape.ts";

export const LASTING_FAULT_KINDS = ["deadNode", "brokenLink", "oneWayLink", "stalledDisk"] as const;

export type LastingFaultKind = (typeof LASTING_FAULT_KINDS)[number];

/** Adjusts the freezes of a plan that has `freezes: true`. */
export interface LastingFaults<State> {
  /** The kinds of fault that the protocol does not survive, each with the reason. */
  readonly except?: Readonly<Partial<Record<Exclude<LastingFaultKind, "deadNode">, string>>>;
  /**
   * Whether the other nodes can do without these, although the cluster had no time to recover from
   * earlier faults. It narrows the tolerance, except in the last freeze, which follows no storm.
   */
  canRecover?(faulty: readonly NodeId[], state: State): boolean;
  /** Whether a node replies to each request that it has taken, even if no client retries. */
  readonly repliesWithoutRetry?: boolean;
  /** The cluster must also settle while clients send about this many requests per second. */
  readonly settlesAtRate?: number;
  /**
   * A cluster that does not settle at `settlesAtRate` gets a second try at this rate, which then
   * holds for the rest of the run. Set it only in runs whose limits are so tiny that a correct node
   * may be unable to keep up.
   */
  readonly fallbackRate?: number;
  /** The number of storms and freezes in a run. Default: 12, or fewer if they take many steps. */
  readonly freezes?: number;
  /** Whether the observer sees all freezes. By default it sees the first few, which saves time. */
  readonly isFullyObserved?: boolean;
}

type Link = readonly [from: NodeId, to: NodeId];

/** What is wrong with one node during a freeze. */
export interface LastingFault {
  readonly node: NodeId;
  readonly kind: LastingFaultKind;
  readonly blocked: readonly Link[];
  /** Whether it can still exchange messages with a healthy node, and so may rightly go on leading. */
  readonly mayLead: boolean;
}

/** The rate of `Faults` that turns each kind off if it is 0. */
const RATES = {
  deadNode: "crashes",
  brokenLink: "partitions",
  oneWayLink: "partitions",
  stalledDisk: "fullDisks",
} as const;

/** Lists the kinds that a run injects. */
export const listLastingKinds = (
  faults: Faults,
  except: Partial<Record<LastingFaultKind, string>> = {},
): LastingFaultKind[] =>
  LASTING_FAULT_KINDS.filter((kind) => faults[RATES[kind]] > 0 && except[kind] === undefined);

/** Draws a fault of one node. The links among the `healthy` nodes stay intact. */
export const drawLastingFault = (
  draw: Chooser,
  kinds: readonly LastingFaultKind[],
  node: NodeId,
  healthy: readonly NodeId[],
): LastingFault => {
  const kind = kinds[draw.pick(kinds.map((one) => FREEZE_ODDS.kindWeights[one]))];
  if (kind === "deadNode" || kind === "stalledDisk")
    return { node, kind, blocked: [], mayLead: kind === "stalledDisk" };
  const isTotal = draw.chance(FREEZE_ODDS.affectAllLinks[kind]);
  const first = drawOneOf(draw, healthy);
  const peers = healthy.filter(
    (peer) => isTotal || peer === first || draw.chance(FREEZE_ODDS.affectFurtherLink),
  );
  const direction = drawOneOf(draw, FREEZE_ODDS.blockedDirections);
  const blocked = peers.flatMap((peer) => {
    const inward: Link = [peer, node];
    const outward: Link = [node, peer];
    if (kind === "brokenLink") return [inward, outward];
    const isInward =
      direction === "mixed" ? draw.chance(FREEZE_ODDS.blockInward) : direction === "in";
    return [isInward ? inward : outward];
  });
  return { node, kind, blocked, mayLead: peers.length < healthy.length };
};

export const describeLastingFault = ({ node, kind, blocked }: LastingFault): string => {
  if (kind === "deadNode") return `${node} is dead`;
  if (kind === "stalledDisk") return `the disk of ${node} is stalled`;
  const senders = blocked.filter(([, to]) => to === node).map(([from]) => from);
  const receivers = blocked.filter(([from]) => from === node).map(([, to]) => to);
  if (kind === "brokenLink") return `${node} has no link to ${receivers.join(" or ")}`;
  const directions = [
    ...(senders.length > 0 ? [`cannot receive from ${senders.join(" or ")}`] : []),
    ...(receivers.length > 0 ? [`cannot send to ${receivers.join(" or ")}`] : []),
  ];
  return `${node} ${directions.join(" and ")}`;
};
