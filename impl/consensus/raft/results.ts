// Returns results to clients, through the node that each client called. Results are also part of
// the replicated state, so that a retried request runs only once, under any leader.
import { dictionary } from "../../kit/fields.ts";
import type { RequestId } from "../../kit/protocol.ts";
import type { Tagged } from "../../kit/schema.ts";
import { removeRequest } from "./request-table.ts";
import { early, type RaftNode, type RaftState } from "./state.ts";

/** Sends a result to `via`, the node that the client called. */
export const sendResult = (
  node: RaftNode,
  via: string,
  request: RequestId,
  result: Tagged,
): void => {
  if (via === node.self) deliverResult(node, request, result);
  else node.send(via, { type: "Answer", request, result }, early);
};

export const deliverResult = (node: RaftNode, request: RequestId, result: Tagged): void => {
  if (removeRequest(node.state.waiting, request) !== undefined)
    node.reply(request, result as never, early);
};

/** Notes that a membership change is committed, so that a retry does not start it again. */
export const markChangeStarted = (
  { answered }: Pick<RaftState, "answered">,
  { session, seq }: RequestId,
): void => {
  answered[session] ??= dictionary();
  answered[session][seq] = { type: "begun" };
};

// Earlier releases exported these from here.
export { applyOnce as applied, requestKey as nameOf } from "../../kit/log/sessions.ts";
