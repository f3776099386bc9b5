// The state of the connection between one client and one server, and the steps that change it.
//
//     closed --serverOpens--> accepted --clientOpens--> open
//
// A break can come in any phase. It only sets `broken`, after which all writes vanish. What is in flight can still arrive, until
// its receiver learns of the break and the rest is dropped. So any prefix arrives, even after the sender has crashed.
//
// The client learns in `clientCloses`, which leads back to `closed`. The server learns in `serverCloses`, which may come after it
// has accepted the next connection. For example:
//
//     step                       phase     broken  unnoticed  replaced
//     clientOpens                open
//     the connection breaks      open      yes     yes
//     clientCloses               closed            yes
//     serverOpens                accepted                     yes
//     serverCloses(replaced)     accepted

import { markGenerated } from "../generated.ts";
import { boolean, oneOf } from "../types/domain.ts";
import { mapOf, record } from "../types/state.ts";
import type { BreaksDeclaration, ConnectionEvent } from "./breaks.ts";
import { listEnvelopes, type Pair, type Route } from "./routes.ts";

type Untyped = any;

export interface Link {
  phase: "closed" | "accepted" | "open";
  /** Whether the client's connection, or its attempt at one, has broken. */
  broken: boolean;
  /** Whether the server's newest socket has broken, and the server has yet to learn that. */
  unnoticed: boolean;
  /** The same for an older socket. */
  replaced: boolean;
}

export const INITIAL_LINK: Link = { phase: "closed", broken: false, unnoticed: false, replaced: false };

/** The connections of one spec. */
export interface Connections extends BreaksDeclaration {
  /** The name of the fault in `actions`. */
  readonly name: string;
  /** The name of the generated variable that holds a link for each client and server. */
  readonly variable: string;
  /** The name of the network's variable. */
  readonly networkVariable: string;
  /** The events that the author's actions react to. */
  readonly handled: readonly ConnectionEvent[];
  /** Whether this end of the pair is running. */
  isRunning(s: Untyped, end: "client" | "server", pair: Pair): boolean;
}

export const createLinksType = ({ client, server }: BreaksDeclaration): object => {
  const link = record({ phase: oneOf("closed", "accepted", "open"), broken: boolean, unnoticed: boolean, replaced: boolean });
  return markGenerated(mapOf(client, mapOf(server, link)));
};

export const getLink = ({ variable }: Connections, s: Untyped, { client, server }: Pair): Link => s[variable][client][server];

/** Whether a message that is sent on this route now can arrive. */
export const isWritable = (connections: Connections, s: Untyped, route: Route): boolean => {
  const link = getLink(connections, s, route);
  return !link.broken && (route.sender === "client" ? link.phase === "open" : link.phase !== "closed");
};

const dropMessages = (connections: Connections, s: Untyped, { client, server }: Pair, sender: Route["sender"]): void => {
  for (const envelope of listEnvelopes(connections, { client, server, sender })) s[connections.networkVariable].clear(envelope);
};

/** The break, or one of the events. */
export interface LinkStep {
  /** The condition in words, for reports. */
  readonly enabledIf: string;
  isEnabled(connections: Connections, s: Untyped, args: Pair & { readonly replaced?: boolean }): boolean;
  take(connections: Connections, s: Untyped, args: Pair & { readonly replaced?: boolean }): void;
}

// What no action reacts to is left out, because it would only multiply the states: an attempt that fails, and the close of a
// socket that has been replaced.
export const LINK_STEPS: Readonly<Record<ConnectionEvent | "breaks", LinkStep>> = {
  breaks: {
    enabledIf: "the connection is not broken yet",
    isEnabled(connections, s, pair) {
      const link = getLink(connections, s, pair);
      if (link.broken) return false;
      return (
        link.phase !== "closed" || (connections.handled.includes("clientCloses") && connections.isRunning(s, "client", pair))
      );
    },
    take(connections, s, pair) {
      const link = getLink(connections, s, pair);
      link.broken = true;
      if (link.phase !== "closed") link.unnoticed = true;
    },
  },
  serverOpens: {
    enabledIf: "the client is connecting, and both are running",
    isEnabled(connections, s, pair) {
      const link = getLink(connections, s, pair);
      // A second replaced socket would need a counter, and so a bound.
      if (link.phase !== "closed" || link.broken || (link.unnoticed && link.replaced)) return false;
      return connections.isRunning(s, "client", pair) && connections.isRunning(s, "server", pair);
    },
    take(connections, s, pair) {
      const link = getLink(connections, s, pair);
      if (link.unnoticed && connections.handled.includes("serverCloses")) link.replaced = true;
      link.unnoticed = false;
      link.phase = "accepted";
      dropMessages(connections, s, pair, "client");
    },
  },
  clientOpens: {
    enabledIf: "the server has accepted a connection",
    isEnabled: (connections, s, pair) => getLink(connections, s, pair).phase === "accepted",
    take(connections, s, pair) {
      getLink(connections, s, pair).phase = "open";
    },
  },
  clientCloses: {
    enabledIf: "the connection has broken",
    isEnabled(connections, s, pair) {
      const link = getLink(connections, s, pair);
      if (link.broken) return true;
      // Faults end, but attempts go on failing for as long as the server is down.
      if (link.phase !== "closed" || !connections.handled.includes("clientCloses")) return false;
      return !connections.isRunning(s, "server", pair) && connections.isRunning(s, "client", pair);
    },
    take(connections, s, pair) {
      const link = getLink(connections, s, pair);
      link.phase = "closed";
      link.broken = false;
      dropMessages(connections, s, pair, "server");
    },
  },
  serverCloses: {
    enabledIf: "a connection has broken, and the server has yet to learn that",
    isEnabled: (connections, s, args) => getLink(connections, s, args)[args.replaced ? "replaced" : "unnoticed"],
    take(connections, s, args) {
      getLink(connections, s, args)[args.replaced ? "replaced" : "unnoticed"] = false;
      if (!args.replaced) dropMessages(connections, s, args, "client");
    },
  },
};

/** Breaks the connection because one end has stopped. That end has lost its sockets, so it gets no event for them. */
export const stopEnd = (connections: Connections, s: Untyped, end: "client" | "server", pair: Pair): void => {
  const link = getLink(connections, s, pair);
  if (link.phase !== "closed" && !link.broken) LINK_STEPS.breaks.take(connections, s, pair);
  if (end === "client") LINK_STEPS.clientCloses.take(connections, s, pair);
  else {
    LINK_STEPS.serverCloses.take(connections, s, pair);
    link.replaced = false;
  }
};
