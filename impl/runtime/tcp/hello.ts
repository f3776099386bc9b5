// What each side of a connection says first. Nothing here is secret or signed: it keeps mistakes out, not attackers.
import { isMatching, P } from "ts-pattern";
import type { Lsn, NodeId } from "../core.ts";
import { isRunHistory, type RunHistory } from "../run-history.ts";
import { Malformed } from "./frame.ts";
import { decodePayload, encodePayload } from "./payload.ts";

/** What both sides must agree upon. */
export interface ClusterIdentity {
  readonly cluster: string;
  /** The name and version of the protocol's core: nodes of different versions do not talk to one another. */
  readonly protocol: string;
  readonly version: number;
}

/** A node, and which life of its disk: a disk that was wiped has forgotten what the node promised. */
export interface NodeHello extends ClusterIdentity {
  readonly role: "node";
  readonly node: NodeId;
  readonly incarnation: string;
  /** How far its log is on disk. Older versions do not say. */
  readonly lsn?: Lsn | undefined;
  readonly starts?: RunHistory | undefined;
}

export interface ClientHello extends ClusterIdentity {
  readonly role: "client";
  readonly session: string;
}

export type Hello = NodeHello | ClientHello;

const MAGIC = "quorate";

const commonFields = {
  magic: MAGIC,
  cluster: P.string,
  protocol: P.string,
  version: P.number,
} as const;
const namePattern = P.string.minLength(1).maxLength(256);
const logFields = { lsn: P.optional(P.number), starts: P.optional(P.when(isRunHistory)) } as const;
const isHello = isMatching(
  P.union(
    {
      ...commonFields,
      role: "node",
      node: namePattern,
      incarnation: namePattern,
      ...logFields,
    } as const,
    { ...commonFields, role: "client", session: namePattern } as const,
  ),
);

export const encodeHello = (hello: Hello): Uint8Array => encodePayload({ magic: MAGIC, ...hello });

/** Of an operator, who belongs to no cluster: the node says how it is, and no more. */
export const STATUS_REQUEST: Uint8Array = encodePayload({ magic: MAGIC, role: "operator" });
const isOperator = isMatching({ magic: MAGIC, role: "operator" } as const);
export const isStatusRequest = (payload: Uint8Array): boolean => isOperator(decodePayload(payload));

export const decodeHello = (payload: Uint8Array): Hello => {
  const said = decodePayload(payload);
  if (!isHello(said)) throw new Malformed("the hello is not one of Quorate's");
  const { magic: _, ...hello } = said;
  return hello;
};

/** Only nodes listen, so only a node can answer. */
export const decodeNodeHello = (payload: Uint8Array): NodeHello => {
  const hello = decodeHello(payload);
  if (hello.role !== "node") throw new Malformed("who was called answers as a client");
  return hello;
};
