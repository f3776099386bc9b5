// The state of a Raft node.

import type { Log, RequestEntry } from "../../kit/log/log.ts";
import type { LongJson } from "../../kit/long-json.ts";
import type { Node, RequestId } from "../../kit/protocol.ts";
import type { Tagged } from "../../kit/schema.ts";
import type { Member } from "./configuration.ts";
import type { RequestTable } from "./request-table.ts";
import type { createRaftSchema } from "./schema.ts";

/** The leader's view of one node's progress. The leader tracks itself too. */
export interface Peer {
  /** Index of the next entry to send. Earlier entries are stored, in flight or lost. */
  nextIndex: number;
  /** Index of the last entry known to be durable on the node. */
  matchIndex: number;
  /** Index of the last entry in flight. Later ones wait for its response or for a full batch. */
  sentIndex: number;
  /** The number of further messages that may be pipelined. It is 0 while probing for a match. */
  credit: number;
  /** The round in which `sentIndex` was sent. */
  sentRound: number;
  /** The last round that the node has responded to. */
  round: number;
  /** Whether a snapshot chunk is in flight. */
  isBusy: boolean;
  /** The number of heartbeats since the node's last response. */
  silence: number;
  /** The number of characters that the node has received of the current snapshot. */
  at: number;
}

export interface ClientRequest {
  readonly request: RequestId;
  readonly command: Tagged;
  /** An earlier leader to which the request was also forwarded. */
  readonly first?: string | undefined;
}

/** A request of this node's own client that waits for its result. */
export interface ForwardedRequest {
  readonly request: RequestId;
  readonly command: Tagged;
  /** The first leader to which the request was forwarded. */
  first: string | null;
  /** Whether the request was already waiting at the last retry tick, and so is due at the next. */
  isLate: boolean;
}

/** A request that the leader has accepted. `via` is the node that the client called. */
export interface AcceptedRequest extends ClientRequest {
  readonly via: string;
}

/** A read that waits until a majority has responded to `round`, and `index` is applied. */
export interface ReadIndex extends AcceptedRequest {
  readonly round: number;
  readonly index: number;
}

/** The state machine after all entries up to `index`, as text. */
export interface Snapshot extends Readonly<LongJson> {
  readonly index: number;
  readonly term: number;
  readonly members: readonly Member[];
}

/** While this exists the leader accepts no writes, so that `to` can catch up and take over. */
export interface LeadershipTransfer {
  readonly to: string;
  /** The client request that started the transfer, if any. */
  readonly asked: AcceptedRequest | null;
  /** The number of heartbeats since the transfer began. */
  beats: number;
}

export interface RaftState {
  // Durable.
  currentTerm: number;
  votedFor: string | null;
  log: Log;
  /** The part of a snapshot that has been received so far. */
  received: ({ readonly term: number; readonly index: number } & LongJson) | null;

  // Volatile.
  role: "follower" | "preCandidate" | "candidate" | "leader";
  leader: string | null;
  commitIndex: number;
  /** The number of requests in committed entries that have not been compacted. */
  kept: number;
  /** The state machine after all entries up to `commitIndex`. */
  machine: unknown;
  /** Results kept so that a retried request runs only once. Read them with `findResult`. */
  answered: Record<string, Record<number, Tagged>>;
  votesGranted: string[];
  /** Unanswered requests of this node's own clients. */
  waiting: RequestTable<ForwardedRequest>;
  /** Whether the retry timer for those requests is set. */
  asksAgain: boolean;

  // Volatile, and used only by the leader.
  peers: Record<string, Peer>;
  /** Counts broadcasts. Responses echo it, which proves that the leader still led after a read. */
  round: number;
  /** The round of the last heartbeat. */
  beat: number;
  /** The number of consecutive heartbeats to which no majority responded in time. */
  unheard: number;
  reads: ReadIndex[];
  /** The pending batch of entries, or null if no flush is scheduled. */
  gathered: RequestEntry[] | null;
  /** Index of this leader's first entry. Until that commits, `commitIndex` may be outdated. */
  firstIndex: number;
  /** Accepted but uncommitted requests, each with the node that its client called. */
  underWay: RequestTable<string>;
  /** The snapshot that is being sent to lagging followers. */
  snapshot: Snapshot | null;
  /** Membership changes that clients wait for. */
  changes: AcceptedRequest[];
  transfer: LeadershipTransfer | null;
}

export type RaftNode = Node<ReturnType<typeof createRaftSchema>, RaftState>;

/** Sends without waiting for this node's log. Safe if only a majority's logs matter, or none. */
export const early = { early: true } as const;

/** @deprecated Ignores membership changes. Use `isMajority` of configuration.ts. */
export const isMajority = ({ config }: RaftNode, count: number): boolean =>
  count > config.nodes.length / 2;
