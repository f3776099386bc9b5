// Client interaction (§8). A client may call any node. That node forwards the request to the leader,
// and again after a leader change or a timeout. The leader batches writes for the log, serves reads
// after a quorum check, and returns each result through the node that the client called.

import {
  type ClusterResult,
  isClusterCommand,
  toClusterCommand,
} from "../../kit/log/cluster-commands.ts";
import { createForwarder, replyForgotten } from "../../kit/log/forwarding.ts";
import type { RequestEntry } from "../../kit/log/log.ts";
import { listRequests, putRequest, removeRequest } from "../../kit/log/request-table.ts";
import { findResult, isForgotten } from "../../kit/log/sessions.ts";
import { isReadCommand } from "../../kit/machine/versions.ts";
import { type RequestId, SOON } from "../../kit/protocol.ts";
import type { Tagged } from "../../kit/schema.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";
import { addPosition } from "./position.ts";
import {
  type AcceptedRequest,
  type ClientRequest,
  early,
  type ForwardedRequest,
  isHandingOver,
  majorityValue,
  type RaftNode,
  type ReadIndex,
} from "./state.ts";

export const isRead = (machine: AnyStateMachine, command: Tagged): boolean =>
  isReadCommand(machine, command) || toClusterCommand(machine, command)?.type === "members";

// The node that the client called.

const forwarder = createForwarder<RaftNode, ForwardedRequest>({
  add: (node, waiting) => putRequest(node.state.waiting, waiting.request, waiting),
  remove: (node, { request }) => removeRequest(node.state.waiting, request),
  list: (node) => listRequests(node.state.waiting),
  send: (node, leader, waiting) => {
    waiting.first ??= leader;
    const { request, command, first } = waiting;
    node.send(
      leader,
      first === leader
        ? { type: "Ask", request, command }
        : { type: "Ask", request, command, first },
      early,
    );
  },
  // A request is sent again only after it has waited for a whole interval.
  shouldRetry: (waiting) => {
    const { isLate } = waiting;
    waiting.isLate = true;
    return isLate;
  },
});

/** Takes a request from one of this node's clients. */
export const submitRequest = (node: RaftNode, { request, command }: ClientRequest): void =>
  forwarder.submit(node, { request, command, first: node.state.leader, isLate: false });

/** Sends all pending requests to a new leader. */
export const resendRequests: (node: RaftNode) => void = forwarder.resendAll;

/** Drops the writes whose outcome the log has forgotten, and retries the other requests. */
export const retryRequests = (node: RaftNode, machine: AnyStateMachine): void => {
  for (const { request, command } of listRequests(node.state.waiting)) {
    const isWrite = !isRead(machine, command) && !isClusterCommand(machine, command);
    if (!isWrite || !isForgotten(node.state, request)) continue;
    removeRequest(node.state.waiting, request);
    replyForgotten(node, request);
  }
  forwarder.retry(node);
};

export const deliverResult = (node: RaftNode, request: RequestId, result: Tagged): void => {
  if (removeRequest(node.state.waiting, request) !== undefined)
    node.reply(request, result as never, early);
};

// The leader.

/** Adds a write to the leader's batch, unless it is a duplicate (§8). */
export const acceptWrite = (node: RaftNode, { request, command, via }: AcceptedRequest): void => {
  const { state } = node;
  const previousResult = findResult(state.answered, request);
  if (previousResult !== undefined) return sendResult(node, via, request, previousResult);
  if (state.transfer !== null && via !== node.self) {
    state.transfer.heldWrites ??= [];
    state.transfer.heldWrites.push({ request, command, via });
  }
  // A dropped write is forwarded again once the new leader is known.
  if (isHandingOver(node)) return;
  if (putRequest(state.underWay, request, via))
    ensureBatch(node).push({ term: state.currentTerm, request, command });
};

const ensureBatch = (node: RaftNode): RequestEntry[] => {
  if (node.state.gathered === null) {
    node.state.gathered = [];
    node.expireIn({ type: "flush" }, SOON);
  }
  return node.state.gathered;
};

/**
 * A read needs no log entry (§8, thesis §6.4). It waits until the leader knows what is committed,
 * and until a majority confirms that it was still the leader after the read arrived.
 */
export const acceptRead = (node: RaftNode, { request, command, via }: AcceptedRequest): void => {
  const { state } = node;
  const index = Math.max(state.commitIndex, state.firstIndex);
  state.reads.push({ request, command, via, round: state.round + 1, index });
  ensureBatch(node);
};

/** Answers the reads whose round a majority has confirmed and whose index has been applied. */
export const serveReads = (node: RaftNode, read: (pending: ReadIndex) => Tagged): void => {
  const { reads, commitIndex } = node.state;
  if (reads.length === 0) return;
  const round = majorityValue(node, "round");
  const firstUnready = reads.findIndex((read) => read.round > round || read.index > commitIndex);
  for (const pending of reads.splice(0, firstUnready < 0 ? reads.length : firstUnready))
    sendResult(node, pending.via, pending.request, read(pending));
};

/** Sends a result to `via`, the node that the client called. */
export const sendResult = (
  node: RaftNode,
  via: string,
  request: RequestId,
  result: Tagged,
): void => {
  const answer = addPosition(node.state, result);
  if (via === node.self) deliverResult(node, request, answer);
  else node.send(via, { type: "Answer", request, result: answer }, early);
};

export const sendClusterResult = (
  node: RaftNode,
  { via, request }: AcceptedRequest,
  result: ClusterResult,
): void => sendResult(node, via, request, result as Tagged);
