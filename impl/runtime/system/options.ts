// The options of a transition system: the cluster, its workload, and the bounds of the search.
import type { ClusterEvent } from "../cluster.ts";
import type { Core, NodeId, Protocol, Request } from "../core.ts";
import type { Configs } from "../host.ts";
import type { SystemState } from "./state.ts";

export interface SystemOptions<P extends Protocol> {
  readonly core: Core<P>;
  /** The nodes, each with its configuration. */
  readonly nodes: Configs<P>;
  /** The clients' requests. A session makes its requests in order, each after the last reply. */
  readonly requests?: readonly ClientRequest<P>[];
  /** The maximum number of crashes in a run. A crashed node may restart at any time. Default: 0. */
  readonly crashes?: number;
  /** The maximum number of lost messages. Default: 0. */
  readonly losses?: number;
  /** The maximum number of duplicated messages. Default: 0. */
  readonly duplicates?: number;
  /** The maximum number of times that timers fire. Default: unbounded. */
  readonly timers?: number;
  /** States with more messages in flight than this are out of bounds. */
  readonly inFlight?: number;
  /** The maximum number of equal messages in flight. Further ones are lost. Default: unbounded. */
  readonly copies?: number;
  /** Named state constraints. A state that fails one is out of bounds. */
  readonly within?: Readonly<Record<string, (state: SystemState<P>) => boolean>>;
  /** If true, disks keep discarded records, and may pass any suffix of them to `boot`. */
  readonly keepsDiscarded?: boolean;
  /** Skips the purity checks. This is faster, and suits cores that are known to be pure. */
  readonly unchecked?: boolean;
}

export interface ClientRequest<P extends Protocol> extends Request<P> {
  /** The node that receives the request. With a list, any of them may. */
  readonly to: NodeId | readonly NodeId[];
  /** How many times the client may send the request while it has no reply. Default: 1. */
  readonly attempts?: number;
}

/** A transition: the action, the core's effects, and the resulting state. */
export type SystemTransition<P extends Protocol> = ClusterEvent<P> & {
  readonly state: SystemState<P>;
};
