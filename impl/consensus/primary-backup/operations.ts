// The path of a client request: from any node to the primary, on to the backup, and back. The
// primary executes nothing, not even a read, before its backup has.

import {
  describeForgotten,
  expireIfOverdue,
  type PendingRequest,
} from "../../kit/log/forwarding.ts";
import { limitToMessageSize } from "../../kit/log/log.ts";
import { collectRefusal } from "../../kit/log/session-refusal.ts";
import { isForgotten, requestKey } from "../../kit/log/sessions.ts";
import { getObserver } from "../../kit/machine/replica.ts";
import type { RequestId } from "../../kit/protocol.ts";
import type { Tagged } from "../../kit/schema.ts";
import { defineLimit } from "../../runtime/limit.ts";
import {
  getViewServerState,
  type ServerNode,
  type ServerState,
  type WaitingRequest,
} from "./schema.ts";

/** Sends without waiting for this node's log. */
const early = { early: true } as const;

/** The most operations that are resent to the backup at once. */
const MAX_RESENT_OPERATIONS = defineLimit("primary-backup.maxResentOperations", 1_000, { tiny: 1 });

// Any node.

export const submitRequest = (node: ServerNode, command: Tagged, request: RequestId): void => {
  const { waiting } = node.state;
  const key = requestKey(request);
  const copies = waiting[key]?.copies;
  waiting[key] = { request, command, ...(copies !== undefined && { copies }) };
  sendToPrimary(node, waiting[key]);
};

const sendToPrimary = (node: ServerNode, pending: WaitingRequest): void => {
  const { view, isAcknowledged } = getViewServerState(node.state);
  if (!isAcknowledged || view.primary === null) return;
  const { request, command, copies = 0 } = pending;
  const machine = getObserver(node.state)?.machine;
  if (machine !== undefined && !machine.reads.includes(command.type)) pending.copies = copies + 1;
  node.send(view.primary, { type: "Ask", request, command }, early);
};

/** Resends all waiting requests, since a message or the primary may have been lost. */
export const resendRequests = (node: ServerNode): void => {
  for (const pending of Object.values(node.state.waiting)) sendToPrimary(node, pending);
};

/** Runs at each `watch` timer, and drops the requests that are past their deadline. */
export const expireRequests = (node: ServerNode): void => {
  const { state, config } = node;
  const primary = state.views.leader === null ? null : getViewServerState(state).view.primary;
  for (const [key, pending] of Object.entries(state.waiting))
    if (expireIfOverdue(node, pending, config.watch[1], primary)) delete state.waiting[key];
};

export const deliverResult = (node: ServerNode, request: RequestId, result: Tagged): void => {
  const key = requestKey(request);
  if (!(key in node.state.waiting)) return;
  const reply = collectRefusal(node.state.waiting[key], result);
  if (reply === undefined) return;
  delete node.state.waiting[key];
  node.reply(request, reply as never);
};

// The primary.

/** If a later view exists unknown to this node, its backup refuses, so it still cannot reply. */
export const isServingPrimary = (state: ServerState): boolean => {
  const { view, isAcknowledged } = getViewServerState(state);
  return (
    state.view.primary === state.self &&
    state.isReady &&
    !state.isRestarted &&
    isAcknowledged &&
    view.number === state.view.number
  );
};

/** Numbers a request and forwards it to the backup. `via` is the node that the client called. */
export const acceptRequest = (
  node: ServerNode,
  { request, command }: PendingRequest,
  via: string,
): void => {
  const { state } = node;
  if (!isServingPrimary(state)) return;
  const key = requestKey(request);
  const previousResult = state.answered[request.session]?.[request.seq];
  if (previousResult !== undefined) return sendResult(node, via, request, previousResult);
  // Only the primary can tell. A spare has no sessions, and the backup runs ahead, so it may forget
  // a result that the primary has yet to send.
  if (isForgotten(state, request))
    return sendResult(node, via, request, describeForgotten(state, request, command));
  // A spare has no sessions to count, so the primary checks the limit for its clients.
  if (via !== state.self && via !== state.view.backup && state.numbers[key] === undefined) {
    const why = getObserver(state)?.refuseNewSession(request.session);
    if (why !== undefined)
      return sendResult(node, via, request, { type: "refused", why } as Tagged);
  }
  const at = state.numbers[key] ?? state.next++;
  const earlier = state.forwarded[at];
  // A retry has a later time in its `clock` fields, but the backup may have run the first form.
  state.forwarded[at] = { request, command: earlier?.command ?? command, via };
  state.numbers[key] = at;
  if (state.view.backup === null) executeUpTo(node, at);
  else if (earlier === undefined) forwardToBackup(node, at);
};

const forwardToBackup = (node: ServerNode, at: number): void => {
  const { view, forwarded } = node.state;
  const { request, command } = forwarded[at];
  if (view.backup !== null)
    node.send(view.backup, { type: "Forward", number: view.number, at, request, command }, early);
};

export const resendToBackup = (node: ServerNode): void => {
  const backlog = Object.entries(node.state.forwarded);
  const operations = backlog
    .slice(0, MAX_RESENT_OPERATIONS.value)
    .map(([at, { command }]) => ({ at: Number(at), command }));
  const batch = limitToMessageSize(operations);
  for (const { at } of batch) forwardToBackup(node, at);
  node.state.resentUpTo = batch.length < backlog.length ? batch[batch.length - 1].at : null;
};

/**
 * Resends the next batch once the backup has accepted the last. The backup drops new operations
 * until it has caught up, so with only one batch for each timer, a busy primary's backlog would grow.
 */
export const continueResending = (node: ServerNode): void => {
  const { resentUpTo, done } = node.state;
  if (resentUpTo !== null && done >= resentUpTo) resendToBackup(node);
};

/** Executes and answers the operations up to `upTo`, which the backup has executed. */
export const executeUpTo = (node: ServerNode, upTo: number): void => {
  const { state } = node;
  while (state.done < upTo && state.forwarded[state.done + 1] !== undefined) {
    const at = state.done + 1;
    const { request, command, via } = state.forwarded[at];
    node.append({ type: "Operation", request, command });
    delete state.forwarded[at];
    delete state.numbers[requestKey(request)];
    const result = isForgotten(state, request)
      ? describeForgotten(state, request, command)
      : state.answered[request.session][request.seq];
    sendResult(node, via, request, result);
  }
};

/** The reply waits for the log, because a restarted primary must have all that it answered. */
const sendResult = (node: ServerNode, via: string, request: RequestId, result: Tagged): void => {
  if (via === node.self) deliverResult(node, request, result);
  else node.send(via, { type: "Answer", request, result });
};
