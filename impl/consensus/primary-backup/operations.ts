// What clients ask for. The primary does nothing, not even a read, before its backup has.

import type { PendingRequest } from "../../kit/log/forwarding.ts";
import { isForgotten, requestKey } from "../../kit/log/sessions.ts";
import type { RequestId } from "../../kit/protocol.ts";
import type { Tagged } from "../../kit/schema.ts";
import { getViewServerState, type ServerNode, type ServerState } from "./schema.ts";

/** For what is safe to tell before this node's own log is on disk. */
const early = { early: true } as const;

/** Operations that are forwarded again at a time. */
const MAX_RESENT_OPERATIONS = 1_000;

// Any node.

export const submitRequest = (node: ServerNode, command: Tagged, request: RequestId): void => {
  node.state.waiting[requestKey(request)] = { request, command };
  sendToPrimary(node, { request, command });
};

const sendToPrimary = (node: ServerNode, asked: PendingRequest): void => {
  const { view, isAcknowledged } = getViewServerState(node.state);
  if (isAcknowledged && view.primary !== null)
    node.send(view.primary, { type: "Ask", ...asked }, early);
};

/** The message, or the primary, may be lost. */
export const resendRequests = (node: ServerNode): void => {
  for (const [name, asked] of Object.entries(node.state.waiting)) {
    if (isForgotten(node.state, asked.request)) delete node.state.waiting[name];
    else sendToPrimary(node, asked);
  }
};

export const deliverResult = (node: ServerNode, request: RequestId, result: Tagged): void => {
  const name = requestKey(request);
  if (!(name in node.state.waiting)) return;
  delete node.state.waiting[name];
  node.reply(request, result as never);
};

// The primary.

/** Whether it takes requests. If there is a later view, it cannot answer them: its backup refuses. */
export const isServingPrimary = (state: ServerState): boolean => {
  const { view, isAcknowledged } = getViewServerState(state);
  return (
    state.view.primary === state.self &&
    state.isReady &&
    isAcknowledged &&
    view.number === state.view.number
  );
};

export const acceptRequest = (
  node: ServerNode,
  { request, command }: PendingRequest,
  via: string,
): void => {
  const { state } = node;
  if (!isServingPrimary(state)) return;
  const name = requestKey(request);
  const before = state.answered[request.session]?.[request.seq];
  if (before !== undefined) return sendResult(node, via, request, before);
  if (isForgotten(state, request)) return;
  const at = state.numbers[name] ?? state.next++;
  const isNew = state.forwarded[at] === undefined;
  state.forwarded[at] = { request, command, via };
  state.numbers[name] = at;
  if (state.view.backup === null) executeUpTo(node, at);
  else if (isNew) forwardToBackup(node, at);
};

const forwardToBackup = (node: ServerNode, at: number): void => {
  const { view, forwarded } = node.state;
  const { request, command } = forwarded[at];
  if (view.backup !== null)
    node.send(view.backup, { type: "Forward", number: view.number, at, request, command }, early);
};

export const resendToBackup = (node: ServerNode): void => {
  for (const at of Object.keys(node.state.forwarded).slice(0, MAX_RESENT_OPERATIONS))
    forwardToBackup(node, Number(at));
};

/** The backup has done everything up to here. */
export const executeUpTo = (node: ServerNode, upTo: number): void => {
  const { state } = node;
  while (state.done < upTo && state.forwarded[state.done + 1] !== undefined) {
    const at = state.done + 1;
    const { request, command, via } = state.forwarded[at];
    node.append({ type: "Operation", request, command });
    delete state.forwarded[at];
    delete state.numbers[requestKey(request)];
    if (!isForgotten(state, request))
      sendResult(node, via, request, state.answered[request.session][request.seq]);
  }
};

/** Waits for this node's log: a primary that starts again must have all that it has answered. */
const sendResult = (node: ServerNode, via: string, request: RequestId, result: Tagged): void => {
  if (via === node.self) deliverResult(node, request, result);
  else node.send(via, { type: "Answer", request, result });
};
