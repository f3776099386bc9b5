// Answers find their way to the client, through the node that it asked. The log remembers them, so that a request which comes twice is
// done once, whoever leads.
import { dictionary } from "../../kit/fields.ts";
import type { RequestId } from "../../kit/protocol.ts";
import type { Tagged } from "../../kit/schema.ts";
import { removeRequest } from "./request-table.ts";
import { early, type RaftNode, type RaftState } from "./state.ts";

/** Tells the client, through the node that it asked. */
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

/** A change of the members is in the log: whoever asks for it again need not begin it anew. */
export const markChangeStarted = (
  { answered }: Pick<RaftState, "answered">,
  { session, seq }: RequestId,
): void => {
  answered[session] ??= dictionary();
  answered[session][seq] = { type: "begun" };
};

// Earlier releases exported these from here.
export { applyOnce as applied, requestKey as nameOf } from "../../kit/log/sessions.ts";
