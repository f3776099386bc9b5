// The hello, which is the first frame that each side of a connection sends. It is neither secret
// nor signed, so it guards against misconfiguration and not against attackers.
import type { Lsn, NodeId } from "../core.ts";
import type { RunHistory } from "../run-history.ts";

/** Identifies a cluster. Both sides of a connection must agree on all of it. */
export interface ClusterIdentity {
  /** The name of the cluster. */
  readonly cluster: string;
  /** The name of the protocol. */
  readonly protocol: string;
  /** The version of the protocol. Nodes of different versions refuse to connect. */
  readonly version: number;
}

/**
 * Identifies the restore that created a cluster, and is undefined if it was never restored. It is
 * null for a new node, which adopts the origin of the first peer that it meets.
 */
export type Origin = string | null | undefined;

/** A node's own record of its membership, for a peer that has missed the change. */
export interface MemberClaim {
  readonly address: string;
  /** The log index at which it was added, or 0 for one of the first nodes. */
  readonly since: number;
  /** The index of the latest configuration in each of its logs. */
  readonly configurations: readonly number[];
}

/** The hello of a node. Its incarnation reveals whether its disk was wiped. */
export interface NodeHello extends ClusterIdentity {
  readonly role: "node";
  readonly node: NodeId;
  readonly incarnation: string;
  /** How far its log is durable. Earlier releases omit this. */
  readonly lsn?: Lsn | undefined;
  readonly starts?: RunHistory | undefined;
  readonly origin?: Origin;
  /** The peer that the caller expects at this address. */
  readonly to?: NodeId | undefined;
  /** The incarnations of the cluster's first nodes, if its members can change. */
  readonly lineage?: readonly string[] | undefined;
  /** Present once its log has recorded a change of members. */
  readonly member?: MemberClaim | undefined;
  /** Whether its replicated log has begun, if its members can change. Releases up to 0.7.0 omit it. */
  readonly hasEntries?: boolean | undefined;
  /** With `hasEntries`: the members that its log lists, whatever its `peers` say. */
  readonly members?: readonly (readonly [node: NodeId, since: number])[] | undefined;
  /** Some of the peers that it has met, with their incarnations. Earlier releases omit this. */
  readonly met?: readonly MetPeer[] | undefined;
  /** Earlier releases omit this. */
  readonly settings?: SharedSettings | undefined;
  /** In an answer: the caller cannot have run unnoticed by this node. Releases up to 0.6.0 omit it. */
  readonly isWitness?: boolean | undefined;
}

/** The settings that all nodes of a cluster must share, by name. */
export type SharedSettings = Readonly<Record<string, number>>;

export type MetPeer = readonly [node: NodeId, incarnation: string];

const MAX_MET_PEERS = 8;
const MAX_MET_NAME_BYTES = 64;

/** Returns as many of the peers that a node has met as are sure to fit into a hello. */
export const listMetPeers = (incarnations: ReadonlyMap<NodeId, string>): MetPeer[] =>
  [...incarnations]
    .filter(([node]) => Buffer.byteLength(node) <= MAX_MET_NAME_BYTES)
    .slice(0, MAX_MET_PEERS);

export interface ClientHello extends ClusterIdentity {
  readonly role: "client";
  readonly session: string;
  /** The client sends only stale reads, so a node without a leader keeps serving it. */
  readonly staleReads?: true | undefined;
  /** The client decides whether the refusal of one copy is final. See ../refused-copies.ts. */
  readonly countsCopies?: true | undefined;
}

export type Hello = NodeHello | ClientHello;

/** A hello or a refusal has at most 4 KiB, and the other fields may need most of that. */
const MAX_MEMBER_LIST_BYTES = 1_000;

/** Returns a list of members, or undefined if it is too long for a hello or a refusal. */
export const omitIfTooLong = <T>(members: readonly T[]): readonly T[] | undefined =>
  Buffer.byteLength(JSON.stringify(members)) <= MAX_MEMBER_LIST_BYTES ? members : undefined;

/** Returns the id that a node drew when it started. */
export const getRun = ({ starts }: NodeHello): string | undefined => starts?.at(-1)?.[0];

/** Returns the index at which the sender's log added a node: 0 for a founder, and undefined for no member. */
export const findAddedAt = ({ members }: NodeHello, node: NodeId): number | undefined =>
  members?.find(([id]) => id === node)?.[1];
