// The observable state of a cluster, and the actions that change it. The transition system and the
// simulator both use these types, so one mapping onto a spec serves both.
import type { Effect, Lsn, NodeId, Protocol, Request } from "./core.ts";
import type { Host } from "./host.ts";

/** The state of a simulated cluster: its nodes, its network and its clients. */
export interface Cluster<P extends Protocol> {
  readonly nodes: Readonly<Record<NodeId, Host<P>>>;
  /** The messages in flight, as an unordered multiset. */
  readonly network: readonly Envelope<P>[];
  /** The requests that have no reply yet. Each appears once, in no particular order. */
  readonly requests: readonly Request<P>[];
  /** The distinct replies so far, in no particular order. One request can have several. */
  readonly replies: readonly Reply<P>[];
}

export interface Envelope<P extends Protocol> {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: P["message"];
}

/** A request with a result that has reached its client. */
export interface Reply<P extends Protocol> extends Request<P> {
  readonly result: P["result"];
}

/** The arguments of each action. Every step of a cluster is one of these actions. */
export interface ActionArgs<P extends Protocol> {
  /** A client's request reaches a node. */
  readonly request: { readonly node: NodeId } & Request<P>;
  /** A message reaches its node. */
  readonly deliver: Envelope<P>;
  /** A message is lost. */
  readonly lose: Envelope<P>;
  /** A second copy of a message is in flight. */
  readonly duplicate: Envelope<P>;
  readonly timer: { readonly node: NodeId; readonly timer: P["timer"] };
  /** A core's `choose` effect is answered. */
  readonly choice: { readonly node: NodeId; readonly label: string; readonly index: number };
  /** A node's log is durable up to here. */
  readonly sync: { readonly node: NodeId; readonly lsn: Lsn };
  /** A node stops, and its disk keeps the log up to here. */
  readonly crash: { readonly node: NodeId; readonly lsn: Lsn };
  /** A node boots from its disk, from which the discarded records up to `forgotten` are gone. */
  readonly restart: {
    readonly node: NodeId;
    readonly forgotten: Lsn;
    /** The node boots on a new disk. Only `lostDisks` and `replacedDisks` cause that. */
    readonly isReplacement?: true;
  };
}

export type ClusterActionName = keyof ActionArgs<never>;

/** An action with its arguments, as a union discriminated by `action`. */
export type ClusterAction<P extends Protocol> = {
  [Name in ClusterActionName]: { readonly action: Name; readonly args: ActionArgs<P>[Name] };
}[ClusterActionName];

/** An action and all effects that the core returned, including those that wait for the disk. */
export type ClusterEvent<P extends Protocol> = ClusterAction<P> & {
  readonly effects: readonly Effect<P>[];
};

type NodeAction<P extends Protocol, H> = (
  node: NodeId,
  before: Cluster<P>,
  after: Cluster<P>,
  step: ClusterEvent<P>,
) => H;

/**
 * Builds the actions of a mapping from one function of the node that takes the step. Loss,
 * duplication and choices map to stuttering steps.
 */
export const actionsByNode = <P extends Protocol, H>(mapStep: NodeAction<P, H>) => {
  const byNode = (
    { node }: { readonly node: NodeId },
    ...context: [Cluster<P>, Cluster<P>, ClusterEvent<P>]
  ) => mapStep(node, ...context);
  const byReceiver = ({ to }: Envelope<P>, ...context: [Cluster<P>, Cluster<P>, ClusterEvent<P>]) =>
    mapStep(to, ...context);
  const stutter = () => "stutter" as const;
  return {
    request: byNode,
    deliver: byReceiver,
    timer: byNode,
    sync: byNode,
    crash: byNode,
    restart: byNode,
    lose: stutter,
    duplicate: stutter,
    choice: stutter,
  };
};
