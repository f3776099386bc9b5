// The path of a client request into the log. Any node forwards it to the leader, and again after a
// leader change or a timeout. The leader batches writes, and queues reads for a quorum check.

import { isClusterCommand } from "../../kit/log/cluster-commands.ts";
import { createForwarder } from "../../kit/log/forwarding.ts";
import { lastIndex, type RequestEntry } from "../../kit/log/log.ts";
import { findResult, isForgotten } from "../../kit/log/sessions.ts";
import { SOON } from "../../kit/protocol.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";
import { undraft } from "../../runtime/plain-data.ts";
import { createEntriesRecord, packIntoBundles } from "./bundle.ts";
import { replicate } from "./replication.ts";
import { listRequests, putRequest, removeRequest } from "./request-table.ts";
import { sendResult } from "./results.ts";
import {
  type AcceptedRequest,
  type ClientRequest,
  early,
  type ForwardedRequest,
  type RaftNode,
} from "./state.ts";

const forwarder = createForwarder<RaftNode, ForwardedRequest>({
  add: (node, waiting) => putRequest(node.state.waiting, waiting.request, waiting),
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
    if (isWrite && isForgotten(node.state, request)) removeRequest(node.state.waiting, request);
  }
  forwarder.retry(node);
};

/** Adds a write to the leader's batch, unless it is a duplicate. */
export const acceptWrite = (node: RaftNode, { request, command, via }: AcceptedRequest): void => {
  const { state } = node;
  const previousResult = findResult(state.answered, request);
  if (previousResult !== undefined) return sendResult(node, via, request, previousResult);
  // During a transfer, drop the write. It is forwarded again once the new leader is known.
  if (state.transfer !== null) return;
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

/** This many requests of the maximum size still fit into one log record. */
const MAX_ENTRIES_PER_RECORD = 64;

/** Appends and replicates the pending batch. All pending reads share one new round. */
export const flushBatch = (node: RaftNode): void => {
  const { state } = node;
  if (state.gathered === null) return;
  const entries = packIntoBundles(undraft(state.gathered), node.config.batch);
  state.gathered = null;
  for (let at = 0; at < entries.length; at += MAX_ENTRIES_PER_RECORD)
    node.append(
      createEntriesRecord(lastIndex(state.log), entries.slice(at, at + MAX_ENTRIES_PER_RECORD)),
    );
  replicate(node, (state.reads.at(-1)?.round ?? 0) > state.round);
};

/** A read needs no log entry, only a majority's confirmation that this node still leads. */
export const acceptRead = (node: RaftNode, { request, command, via }: AcceptedRequest): void => {
  const { state } = node;
  const index = Math.max(state.commitIndex, state.firstIndex);
  state.reads.push({ request, command, via, round: state.round + 1, index });
  ensureBatch(node);
};

export const isRead = (machine: AnyStateMachine, { type }: { readonly type: string }): boolean =>
  machine.reads.includes(type) || (type === "members" && !(type in machine.commands));
