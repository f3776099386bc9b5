// `breaks`, the fault of connections. This file has what an author writes. links.ts says what a connection does, routes.ts which
// one a message takes, and compile-connections.ts turns both into a plain spec. followed-connections.ts builds the form of that
// spec which real code is compared with.

import { isGenerated } from "../generated.ts";
import { markPartEffect } from "../process-metadata.ts";
import { SpecError } from "../spec-error.ts";
import { boolean, type Domain } from "../types/domain.ts";
import type { InFlightMessages, Network } from "../types/network.ts";
import type { Nothing } from "../types/type.ts";
import { rejectUnknownMembers } from "../unknown-members.ts";

type Untyped = any;

export const CONNECTION_EVENTS = ["serverOpens", "clientOpens", "clientCloses", "serverCloses"] as const;

/** What one end learns about its connection. */
export type ConnectionEvent = (typeof CONNECTION_EVENTS)[number];

/** The keys are registered, because a spec may be loaded with another copy of this module. */
const DECLARATION = Symbol.for("quorate.breaks");
const EVENT = Symbol.for("quorate.connectionEvent");

/** The two ends of a connection. */
export interface ConnectionEnds<C, V> {
  /** The processes that open connections. */
  readonly client: Domain<C>;
  /** The processes that accept them. For peers, this is the same domain as `client`. */
  readonly server: Domain<V>;
}

/** The fault that `breaks` returns. Its four events are the `params` of the actions that react to them. */
export interface Breaks<C, V> {
  /** A fault is always a step of the environment. */
  readonly environment: true;
  /** The kind of fault. */
  readonly fault: "breaks";
  /** The ends of the connection that breaks. */
  readonly params: ConnectionEnds<C, V>;
  /** Does nothing. `spec` adds what a break does. */
  readonly effect: (state: any, args: any) => Nothing;
  /** The server accepts a connection. From now on, what it sends to this client travels on that one. */
  readonly serverOpens: ConnectionEnds<C, V>;
  /** The client learns that its connection is open. From now on, it can send and receive. */
  readonly clientOpens: ConnectionEnds<C, V>;
  /** The client learns that its connection has broken, or that an attempt has failed. It will connect again. */
  readonly clientCloses: ConnectionEnds<C, V>;
  /** The server learns of a break. `replaced` says that it has accepted a newer connection of this client since. */
  readonly serverCloses: ConnectionEnds<C, V> & { readonly replaced: Domain<boolean> };
}

interface BreaksOptions<C, V> extends ConnectionEnds<C, V> {
  /** Which clients connect to which servers (default: all). For one connection between two peers: `Node.precedes`. */
  readonly connects?: (client: NoInfer<C>, server: NoInfer<V>) => boolean;
}

/** The arguments of `breaks`. */
export interface BreaksDeclaration extends BreaksOptions<Untyped, Untyped> {
  readonly network: Untyped;
}

/**
 * A fault in which the connection between a client and a server breaks, and is opened again. A prefix of the messages in flight
 * arrives, and what an end writes without a live connection vanishes. Each end learns of the break by itself, and maybe late.
 *
 * ```ts
 * const socket = breaks(network, { client: Client, server: Server });
 * actions: { socket, offline: { params: socket.clientCloses, effect: (s, { client }) => { ... } } }
 * ```
 */
export const breaks = <M, C, V>(network: Network<M, InFlightMessages<M>>, options: BreaksOptions<C, V>): Breaks<C, V> => {
  if (network?.discipline !== "ordered")
    throw new SpecError(
      "breaks: a connection keeps its messages in order, so it needs a network that was made with ordered().",
    );
  rejectUnknownMembers("breaks", options, ["client", "server", "connects"]);
  const { client, server, connects } = options ?? {};
  if (![client, server].every((end: Untyped) => ["ids", "oneOf", "range"].includes(end?.kind)))
    throw new SpecError(
      "breaks: expected the domains of those who connect and those who accept: breaks(network, { client: Client, server: Server })",
    );
  if (connects !== undefined && typeof connects !== "function")
    throw new SpecError("breaks: expected connects to be a function of a client and a server, such as Node.precedes");
  const params = { client, server };
  const events = CONNECTION_EVENTS.map((event) => [event, createEventParams(params, event)]);
  const effect = () => {};
  markPartEffect(effect);
  const declaration = { network, client, server, connects };
  return { environment: true, fault: "breaks", params, effect, ...Object.fromEntries(events), [DECLARATION]: declaration };
};

export const createEventParams = ({ client, server }: ConnectionEnds<Untyped, Untyped>, event: ConnectionEvent): object => ({
  client,
  server,
  ...(event === "serverCloses" && { replaced: boolean }),
  [EVENT]: event,
});

/** Returns the event that an action reacts to, if any. */
export const getConnectionEvent = (action: unknown): ConnectionEvent | undefined => (action as Untyped)?.params?.[EVENT];

/** Lists the actions that `breaks` has added for the events that the author's actions leave alone. */
export const listImplicitHandlers = ({ actions }: Untyped): string[] =>
  Object.keys(actions).filter((name) => isGenerated(actions[name]) && getConnectionEvent(actions[name]) !== undefined);

/** Returns the parameter of an event that holds the end which learns of it. */
export const getLearningEnd = (event: ConnectionEvent): "client" | "server" =>
  event.startsWith("client") ? "client" : "server";

/** Returns the arguments of a spec's `breaks`, and the name that it has in `actions`. */
export const findBreaks = ({ name, actions }: Untyped): (BreaksDeclaration & { readonly name: string }) | undefined => {
  const [fault, second] = Object.keys(actions).filter((key) => actions[key]?.fault === "breaks");
  if (second !== undefined)
    throw new SpecError(
      `${name} has two breaks, ${fault} and ${second}, but a spec can have one. For several kinds of connection, put all processes in one domain, and say with connects who connects to whom.`,
    );
  if (fault !== undefined) return { ...actions[fault][DECLARATION], name: fault };
  const handler = Object.keys(actions).find((key) => getConnectionEvent(actions[key]) !== undefined);
  if (handler !== undefined)
    throw new SpecError(
      `${name}.${handler} reacts to an event of breaks, but the fault itself is not in actions. Add it: actions: { socket, ... }`,
    );
  return undefined;
};
