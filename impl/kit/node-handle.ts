// The members that everything started inside a program has, so that one routine can watch them all.
import type { Protocol } from "../runtime/core.ts";
import type { RunningNode } from "../runtime/server/running-node.ts";
import type { NodeStatus } from "../runtime/status.ts";

/** The members that every `start…` function returns, besides the calls of its service. */
export interface ServiceHandle<Status = NodeStatus> {
  /** Reports the role, which is `stopped` or `failed` after the end, and any alarms. */
  readonly status: () => Promise<Status>;
  /** Resolves with the error if the service fails, or with `undefined` after `close`. */
  readonly ended: Promise<Error | undefined>;
  /** Stops the service. Everything that it acknowledged stays on disk. */
  readonly close: () => Promise<void>;
}

/** The handle of a node that runs in this process. */
export interface NodeHandle<P extends Protocol> extends ServiceHandle {
  /** The underlying node, with its address and its state. */
  readonly node: RunningNode<P>;
}

/** Pass `close` if there is more to stop than the node. */
export const createNodeHandle = <P extends Protocol>(
  node: RunningNode<P>,
  close: () => Promise<void> = node.stop,
): NodeHandle<P> => ({ status: node.status, ended: node.ended, close, node });
