import type { Cluster, Envelope, Reply } from "../cluster.ts";
import { unrequestedReplyError } from "../contract.ts";
import type { NodeId, Protocol, Request } from "../core.ts";
import type { Host, OutgoingEffect } from "../host.ts";
import { deepFreeze } from "../plain-data.ts";
import type { Interner } from "./interner.ts";

/** A cluster, and how much may still happen to it. */
export interface SystemState<P extends Protocol> extends Cluster<P> {
  readonly left: Budgets;
}

/** How often each may still happen; `timers` counts those that fire. */
export interface Budgets {
  /** For each request of the options, how often its client may still ask. */
  readonly requests: readonly number[];
  readonly crashes: number;
  readonly losses: number;
  readonly duplicates: number;
  readonly timers: number;
}

/** What keeps states canonical: bags in the order of their texts. */
export interface Canonicalizer {
  readonly core: string;
  readonly texts: Interner;
  /** At most so many equal messages are in flight. */
  readonly copies: number;
}

/** The state after a node has become `host` and let out what leaves it. */
export const withHost = <P extends Protocol>(
  canon: Canonicalizer,
  state: SystemState<P>,
  node: NodeId,
  host: Host<P>,
  leaving: readonly OutgoingEffect<P>[],
  left: Budgets = state.left,
): SystemState<P> => {
  let { network, requests, replies } = state;
  for (const effect of leaving) {
    if (effect.kind === "send")
      network = addMessage(
        canon,
        network,
        deepFreeze({ from: node, to: effect.to, message: effect.message }),
      );
    else {
      const reply = buildReply(canon, { requests, replies }, node, effect);
      if (!replies.some((other) => canon.texts.of(other) === canon.texts.of(reply)))
        replies = canon.texts.with(replies, reply);
      requests = Object.freeze(requests.filter((request) => !isSameRequest(request, effect)));
    }
  }
  const nodes = Object.freeze({ ...state.nodes, [node]: host });
  return Object.freeze({ nodes, network, requests, replies, left: Object.freeze(left) });
};

/** A further equal message beyond the bound is as if the network had lost it. */
const addMessage = <P extends Protocol>(
  { texts, copies }: Canonicalizer,
  network: readonly Envelope<P>[],
  envelope: Envelope<P>,
) => {
  const text = texts.of(envelope);
  const copiesNow = network.reduce((count, other) => count + (texts.of(other) === text ? 1 : 0), 0);
  return copiesNow < copies ? texts.with(network, envelope) : network;
};

export const isSameRequest = (
  a: { session: string; seq: number },
  b: { session: string; seq: number },
): boolean => a.session === b.session && a.seq === b.seq;

const buildReply = <P extends Protocol>(
  canon: Canonicalizer,
  { requests, replies }: Pick<Cluster<P>, "requests" | "replies">,
  node: NodeId,
  { session, seq, result }: Extract<OutgoingEffect<P>, { kind: "reply" }>,
): Reply<P> => {
  const asked: Request<P> | undefined =
    requests.find((request) => isSameRequest(request, { session, seq })) ??
    replies.find((reply) => isSameRequest(reply, { session, seq }));
  if (asked === undefined) throw unrequestedReplyError(canon.core, node, session, seq);
  return deepFreeze({ session, seq, command: asked.command, result });
};

/** The state without one of these messages. */
export const withoutMessage = <P extends Protocol>(
  state: SystemState<P>,
  at: number,
): SystemState<P> => ({
  ...state,
  network: Object.freeze([...state.network.slice(0, at), ...state.network.slice(at + 1)]),
});
