// A replica that lost its disk has forgotten copies that it said it had stored, and is one of no quorum until it has them again. First
// all others stop counting what it said. Each copy that was acknowledged by then W replicas had, so that of any N - W + 1 others one
// still has it, if these have not lost theirs. Only then does it go through their keys. Spec: specs/replication/quorum-replacement.ts.
import type { NodeId } from "../../runtime/core.ts";
import type { StoreNode } from "./protocol.ts";
import type { CatchUp, Replica } from "./state.ts";

export const isJoining = ({ state }: StoreNode): boolean => state.joining !== null;

export const createProgress = (node: NodeId): CatchUp => ({
  node,
  after: null,
  next: null,
  wanted: [],
});

/** The first round asks for the keys after this, which is no key. Answers repeat it, so none passes for one of the second round. */
export const FENCE = "";

export const isFencing = ({ catchUp }: Pick<Replica, "catchUp">): boolean =>
  catchUp.some(({ after }) => after === FENCE);

/** All that the peer holds is here. `isWhole` is whether it is not joining itself. */
export const onCaughtUpWith = (node: StoreNode, peer: NodeId, isWhole: boolean): void => {
  const before = node.state.joining;
  if (before === null) return;
  const heard = [...before.filter((one) => one !== peer), ...(isWhole ? [peer] : [])];
  node.state.joining = heard;
  if (node.state.catchUp.length > 0) return;
  const { nodes, write } = node.config;
  if (heard.length >= Math.min(nodes.length - 1, nodes.length - write + 1)) {
    node.append({ type: "Joined" });
  } else {
    // When it is time to ask again, the others may have joined.
    node.state.catchUp = nodes
      .filter((one) => one !== node.self && !heard.includes(one))
      .map(createProgress);
  }
};
