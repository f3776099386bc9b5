// Forwards client requests to the leader of a replicated log.
//
// A client may ask any node. That node keeps the request until it is answered, and sends it to the
// leader: at once, whenever the leader changes, and on a timer, because the message or the leader
// may be lost. `createForwarder` holds this logic, and a protocol supplies what differs.
// `logForwarder` is ready for protocols in which every node applies the log and answers its own
// clients.
//
// Every request has a deadline, after which the node drops it and tells the client why. A client
// that is still waiting sends it again, so a request outlives its caller by at most one deadline.

import { defineLimit } from "../../runtime/limit.ts";
import { FORGOTTEN_REASON, type NoAnswer, noAnswer } from "../../runtime/no-answer.ts";
import { isOwnSession } from "../groups.ts";
import { describeEviction, isEvicted } from "../machine/evictions.ts";
import { getObserver, type Replica } from "../machine/replica.ts";
import { isReadCommand } from "../machine/versions.ts";
import type { RequestId } from "../protocol.ts";
import type { Tagged } from "../schema.ts";
import { isForgotten, requestKey, type SessionTable } from "./sessions.ts";

/** A client's request that has no answer yet. */
export interface PendingRequest {
  readonly request: RequestId;
  readonly command: Tagged;
  /** An upper bound on how long it has waited, which grows with each retry. */
  waitedMs?: number;
}

type IntervalMs = readonly [min: number, max: number];

const DEFAULT_RETRY_MS: IntervalMs = [500, 1_000];

/** Shorter than the default timeout of a client, so that its error can state the reason. */
export const REQUEST_DEADLINE_MS = defineLimit("forwarding.requestDeadlineMs", 8_000, {
  tiny: 500,
});

/** Neither a forwarded request nor a committed result has to wait for this node's disk. */
const early = { early: true } as const;

interface ReplyingNode {
  reply(request: RequestId, result: never, options: typeof early): void;
}

/**
 * Adds to the time that a request has waited. If it is past its deadline, tells its client and
 * returns true, and the caller must drop it. A node's own requests have no client to repeat them,
 * so they never expire.
 */
export const expireIfOverdue = (
  node: ReplyingNode,
  pending: PendingRequest,
  elapsedMs: number,
  leader: string | null,
): boolean => {
  if (isOwnSession(pending.request.session)) return false;
  const hasWaited = pending.waitedMs !== undefined;
  pending.waitedMs = (pending.waitedMs ?? 0) + elapsedMs;
  // A request may have arrived just before the first retry.
  if (!hasWaited || pending.waitedMs < REQUEST_DEADLINE_MS.value) return false;
  const why =
    leader === null
      ? "the node knows of no leader; check that a majority of the nodes is up and connected"
      : `the leader ${leader} has not completed the request; check that it reaches the nodes it needs`;
  node.reply(pending.request, noAnswer(why, true) as never, early);
  return true;
};

type SessionHolder = { readonly answered: SessionTable };

/** Returns the reply to a request that can be neither run nor answered. See `isForgotten`. */
export const describeForgotten = (
  state: SessionHolder,
  { session }: RequestId,
  command?: Tagged,
): NoAnswer => {
  if (!isEvicted(state, session)) return noAnswer(FORGOTTEN_REASON, false);
  const machine = getObserver(state as Replica)?.machine;
  const isRead = machine !== undefined && command !== undefined && isReadCommand(machine, command);
  return describeEviction(state, { isRead });
};

/**
 * Sends the reply of `describeForgotten`. With the request's `command`, a client can tell that it
 * may repeat a read.
 */
export const replyForgotten = (
  node: ReplyingNode & { readonly state: SessionHolder },
  request: RequestId,
  command?: Tagged,
): void => node.reply(request, describeForgotten(node.state, request, command) as never, early);

/** The members that a node needs in order to forward requests. */
export interface ForwardingNode extends ReplyingNode {
  readonly state: {
    /** Null while no leader is known. */
    readonly leader: string | null;
    /** Whether the retry timer is running. */
    asksAgain?: boolean;
  };
  expireIn(timer: { readonly type: "askAgain" }, milliseconds: IntervalMs): void;
}

/** How a protocol stores and sends its pending requests. */
export interface ForwarderOptions<N, P> {
  readonly add: (node: N, pending: P) => void;
  readonly remove: (node: N, pending: P) => void;
  readonly list: (node: N) => readonly P[];
  readonly send: (node: N, leader: string, pending: P) => void;
  /** Runs before each send. Returns true if it has removed the request, which is then not sent. */
  readonly settle?: (node: N, pending: P) => boolean;
  /** The time between retries. The default is 500 to 1,000 ms. */
  readonly retryMs?: (node: N) => IntervalMs;
  /** Decides for each request whether to resend it when the timer fires. By default all are. */
  readonly shouldRetry?: (pending: P) => boolean;
}

/** The three events that make a node send requests to the leader. */
export interface Forwarder<N, P> {
  /** Call this when a client asks the node. */
  readonly submit: (node: N, pending: P) => void;
  /** Call this when the leader changes, since the new one knows none of the requests. */
  readonly resendAll: (node: N) => void;
  /** Call this when the `askAgain` timer fires. */
  readonly retry: (node: N) => void;
}

/**
 * Creates the functions that pass clients' requests to the leader, and repeat them until they are
 * answered. A forwarder has no state of its own, so all nodes share it.
 */
export const createForwarder = <N extends ForwardingNode, P extends PendingRequest>(
  options: ForwarderOptions<N, P>,
): Forwarder<N, P> => {
  const { add, remove, list, send, settle, retryMs, shouldRetry } = options;

  const intervalOf = (node: N): IntervalMs => retryMs?.(node) ?? DEFAULT_RETRY_MS;

  const startTimer = (node: N): void => {
    node.state.asksAgain = true;
    node.expireIn({ type: "askAgain" }, intervalOf(node));
  };

  const forward = (node: N, pending: P): void => {
    if (settle?.(node, pending)) return;
    const { leader } = node.state;
    if (leader !== null) send(node, leader, pending);
  };

  return {
    submit: (node, pending) => {
      if (!node.state.asksAgain) startTimer(node);
      add(node, pending);
      forward(node, pending);
    },
    resendAll: (node) => {
      for (const pending of list(node)) forward(node, pending);
    },
    retry: (node) => {
      for (const pending of list(node)) {
        if (settle?.(node, pending)) continue;
        if (expireIfOverdue(node, pending, intervalOf(node)[1], node.state.leader))
          remove(node, pending);
        else if (shouldRetry?.(pending) ?? true) forward(node, pending);
      }
      if (list(node).length > 0) startTimer(node);
      else node.state.asksAgain = false;
    },
  };
};

interface WaitingNode {
  readonly state: { readonly waiting: Record<string, PendingRequest> };
}

/** Stores pending requests in `state.waiting`, keyed by `requestKey`. */
export const waitingByName = {
  add: (node: WaitingNode, pending: PendingRequest): void => {
    node.state.waiting[requestKey(pending.request)] = pending;
  },
  remove: (node: WaitingNode, { request }: PendingRequest): void => {
    delete node.state.waiting[requestKey(request)];
  },
  list: (node: WaitingNode): PendingRequest[] => Object.values(node.state.waiting),
};

/** A node that applies the log itself, and so learns the results of its clients' requests. */
export interface LogNode extends ForwardingNode {
  readonly config: { readonly askAgain: IntervalMs };
  readonly state: ForwardingNode["state"] &
    WaitingNode["state"] & { readonly answered: SessionTable };
  send(to: string, message: { readonly type: "Ask" } & PendingRequest, options: typeof early): void;
}

/** Replies to a waiting client if its command was applied. Returns false if it is still pending. */
export const answerIfKnown = (node: LogNode, name: string): boolean => {
  const { waiting, answered } = node.state;
  if (!(name in waiting)) return true;
  const { request, command } = waiting[name];
  const result = answered[request.session]?.[request.seq];
  if (result === undefined && !isForgotten(node.state, request)) return false;
  delete waiting[name];
  if (result === undefined) replyForgotten(node, request, command);
  else node.reply(request, result as never, early);
  return true;
};

/** The forwarder for a log whose nodes send `Ask` to the leader, as in Multi-Paxos and Zab. */
export const logForwarder: Forwarder<LogNode, PendingRequest> = createForwarder<
  LogNode,
  PendingRequest
>({
  ...waitingByName,
  send: (node, leader, { request, command }) =>
    node.send(leader, { type: "Ask", request, command }, early),
  settle: (node, { request }) => answerIfKnown(node, requestKey(request)),
  retryMs: (node) => node.config.askAgain,
});
