// Forwards client requests to the leader. A node answers its own clients once it has applied their requests.
import { createForwarder, type PendingRequest, waitingByName } from "../../kit/log/forwarding.ts";
import type { RequestId } from "../../kit/protocol.ts";
import type { Tagged } from "../../kit/schema.ts";
import type { LeaderFollowerNode } from "./words.ts";

const forwarder = createForwarder<LeaderFollowerNode, PendingRequest>({
  ...waitingByName,
  send: (node, leader, { request, command }) =>
    node.send(leader, { type: "Ask", request, command }),
});

/** Takes a request from one of this node's clients. */
export const submitRequest = (
  node: LeaderFollowerNode,
  request: RequestId,
  command: Tagged,
): void => {
  const { state } = node;
  const before = state.answered[request.session]?.[request.seq];
  if (before !== undefined) return node.reply(request, before as never);
  // Restart the timer when nothing else waits, so that this request gets a whole interval.
  state.asksAgain = Object.keys(state.waiting).length > 0;
  forwarder.submit(node, { request, command });
};

/** Sends all pending requests to a new leader. */
export const resendRequests: (node: LeaderFollowerNode) => void = forwarder.resendAll;

/** Handles the retry timer. */
export const retryRequests: (node: LeaderFollowerNode) => void = forwarder.retry;
