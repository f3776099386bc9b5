// Decides which connection a message travels on.
//
// A message from a client to a server goes up that client's connection, and one from a server goes down it. A peer is both, so
// it sends on the connection that it has opened itself. If `connects` gives it none, it uses the one that it has accepted.
//
// Ids of different kinds are equal numbers, so the kind of a sender or a receiver is taken from the type of the message.

import { SpecError } from "../spec-error.ts";
import type { BreaksDeclaration } from "./breaks.ts";

type Untyped = any;

/** A client and a server. */
export interface Pair {
  readonly client: Untyped;
  readonly server: Untyped;
}

/** One direction of a connection. */
export interface Route extends Pair {
  readonly sender: "client" | "server";
}

/** A message, or the fields of one that decide its route. */
export interface Envelope {
  readonly type: string;
  readonly from: Untyped;
  readonly to: Untyped;
}

/** Whether equal values of the two domains are the same process. */
const isSameKind = (a: Untyped, b: Untyped): boolean =>
  a === b || (a?.kind === b?.kind && (a.kind === "oneOf" || (a.kind === "ids" && a.title === b.title)));

/** Whether `id`, a value of the domain `declared`, is one of the processes `end`. */
export const isMember = (end: Untyped, declared: Untyped, id: unknown): boolean =>
  isSameKind(end, declared) && (end.kind !== "oneOf" || end.values.includes(id));

export const sharesProcesses = (end: Untyped, declared: Untyped): boolean =>
  isSameKind(end, declared) && declared.values.some((id: unknown) => isMember(end, declared, id));

/** Whether the client opens a connection to the server. No process connects to itself. */
export const isConnected = (
  { client: Client, server: Server, connects }: BreaksDeclaration,
  { client, server }: Pair,
): boolean => !(isSameKind(Client, Server) && client === server) && (connects === undefined || connects(client, server));

/** Returns undefined if there is no connection between the two. */
export const findRoute = (declaration: BreaksDeclaration, { type, from, to }: Envelope): Route | undefined => {
  const { network, client: Client, server: Server } = declaration;
  const shape = network.shapes[type];
  const up = { client: from, server: to, sender: "client" } as const;
  if (isMember(Client, shape.from, from) && isMember(Server, shape.to, to) && isConnected(declaration, up)) return up;
  const down = { client: to, server: from, sender: "server" } as const;
  if (isMember(Server, shape.from, from) && isMember(Client, shape.to, to) && isConnected(declaration, down)) return down;
  return undefined;
};

/** A message that a process sends to itself needs no connection. */
export const isToSelf = ({ network }: BreaksDeclaration, { type, from, to }: Envelope): boolean =>
  isSameKind(network.shapes[type].from, network.shapes[type].to) && from === to;

/** Whether the network has such messages. It rejects the others itself. */
export const isValidEnvelope = ({ network }: BreaksDeclaration, message: Untyped): boolean =>
  Object.hasOwn(network.shapes, message?.type) &&
  ["from", "to"].every((end) => {
    const { kind, values } = network.shapes[message.type][end];
    // While a spec is audited, an id may be an object that stands for its number.
    return values.includes(kind === "oneOf" ? message[end] : Number(message[end] ?? Number.NaN));
  });

/** Lists a pattern for each type of message that can take the route. */
export const listEnvelopes = (declaration: BreaksDeclaration, { client, server, sender }: Route): Envelope[] => {
  const [from, to] = sender === "client" ? [client, server] : [server, client];
  return Object.keys(declaration.network.shapes)
    .map((type) => ({ type, from, to }))
    .filter((envelope) => isValidEnvelope(declaration, envelope) && findRoute(declaration, envelope)?.sender === sender);
};

/** Whether a message of this type may go from a server to a client. */
export const mayGoDown = ({ network, client, server }: BreaksDeclaration, type: string): boolean =>
  sharesProcesses(server, network.shapes[type]?.from) && sharesProcesses(client, network.shapes[type]?.to);

/** A message that no connection carries would never be lost, and the design would pass for the wrong reason. */
export const validateRoutes = (location: string, declaration: BreaksDeclaration): void => {
  const { network, client, server } = declaration;
  for (const [type, { from, to }] of Object.entries<Untyped>(network.shapes))
    if (!(sharesProcesses(client, from) && sharesProcesses(server, to)) && !mayGoDown(declaration, type))
      throw new SpecError(
        `${location}: the message ${type} does not go between the client and the server of breaks. Use those domains for its from and to, or move it to a network of its own.`,
      );
};
