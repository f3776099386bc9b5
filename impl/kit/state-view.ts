// Presents a running node's state in another form than the one that its core uses.
import type { Protocol } from "../runtime/core.ts";
import type { RunningNode } from "../runtime/server/running-node.ts";

/** Returns the same node, except that its `state` is converted with `toView` on each read. */
export const withStateView = <P extends Protocol, Q extends Protocol>(
  node: RunningNode<P>,
  toView: (state: P["state"]) => Q["state"],
): RunningNode<Q> =>
  Object.defineProperties({} as RunningNode<Q>, {
    ...Object.getOwnPropertyDescriptors(node),
    state: { enumerable: true, get: () => toView(node.state) },
  });
