import type { Protocol } from "../runtime/core.ts";
import type { RunningNode } from "../runtime/server/running-node.ts";

/** The same node, which shows its state in another form. */
export const withStateView = <P extends Protocol, Q extends Protocol>(
  node: RunningNode<P>,
  show: (state: P["state"]) => Q["state"],
): RunningNode<Q> =>
  Object.defineProperties({} as RunningNode<Q>, {
    ...Object.getOwnPropertyDescriptors(node),
    state: { enumerable: true, get: () => show(node.state) },
  });
