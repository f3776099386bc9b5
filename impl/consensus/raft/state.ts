// What a node of Raft knows.

import type { Log, RequestEntry } from "../../kit/log/log.ts";
import type { LongJson } from "../../kit/long-json.ts";
import type { Node, RequestId } from "../../kit/protocol.ts";
import type { Tagged } from "../../kit/schema.ts";
import type { Member } from "./configuration.ts";
import type { RequestTable } from "./request-table.ts";
import type { createRaftSchema } from "./schema.ts";

/** What a leader knows of a node, itself among them. */
export interface Peer {
  /** Of the entry that it is sent next: all before are on their way, if they are not lost. */
  nextIndex: number;
  matchIndex: number;
  /** The last entry that is on its way: what comes meanwhile leaves together, once this one is stored or there is much of it. */
  sentIndex: number;
  /** Messages with entries that may follow before it is stored. None while the leader looks for where the logs agree. */
  credit: number;
  /** The round in which it was sent. */
  sentRound: number;
  /** The last round of messages that it answered. */
  round: number;
  /** A piece of a snapshot is on its way. */
  isBusy: boolean;
  /** Heartbeats since its last answer. */
  silence: number;
  /** How much it has of the snapshot that it is sent. */
  at: number;
}

export interface ClientRequest {
  readonly request: RequestId;
  readonly command: Tagged;
  /** The leader that was asked before this one. */
  readonly first?: string | undefined;
}

/** A request of this node's own client. */
export interface ForwardedRequest {
  readonly request: RequestId;
  readonly command: Tagged;
  /** The first leader that was asked. */
  first: string | null;
  /** It has waited for a whole interval: time to ask again. */
  isLate: boolean;
}

/** A request that a leader has taken, with the node that the client asked. */
export interface AcceptedRequest extends ClientRequest {
  readonly via: string;
}

/** It is answered once a majority has answered `round`, and everything up to `index` is applied. */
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

/** The leader has stopped taking commands, so that another can take over. */
export interface LeadershipTransfer {
  readonly to: string;
  /** Who wants to know. */
  readonly asked: AcceptedRequest | null;
  beats: number;
}

export interface RaftState {
  // On disk.
  currentTerm: number;
  votedFor: string | null;
  log: Log;
  /** What has come of a snapshot. */
  received: ({ readonly term: number; readonly index: number } & LongJson) | null;
  // Lost in a crash.
  role: "follower" | "preCandidate" | "candidate" | "leader";
  leader: string | null;
  commitIndex: number;
  /** Requests in the committed entries that the log still has. */
  kept: number;
  /** The state machine after all entries up to `commitIndex`, and the answers to requests that may come again: see `answerTo`. */
  machine: unknown;
  answered: Record<string, Record<number, Tagged>>;
  votesGranted: string[];
  /** Requests of this node's own clients that are not answered, by name. */
  waiting: RequestTable<ForwardedRequest>;
  /** The timer for those that are late is set. */
  asksAgain: boolean;

  // A leader's.
  peers: Record<string, Peer>;
  round: number;
  /** The round of the last heartbeat, and how many in a row a majority had not answered by the next. */
  beat: number;
  unheard: number;
  reads: ReadIndex[];
  /** Entries of requests that arrive together, until they are appended together. Null if nothing waits for that. */
  gathered: RequestEntry[] | null;
  /** Of this leader's first entry. Until it is committed, a leader does not know what others have committed. */
  firstIndex: number;
  /** Requests whose entries are not committed, by name, with the node that the client asked. */
  underWay: RequestTable<string>;
  /** What is being sent to nodes that lack entries which are gone. */
  snapshot: Snapshot | null;
  /** Changes of the members that clients wait for. */
  changes: AcceptedRequest[];
  transfer: LeadershipTransfer | null;
}

export type RaftNode = Node<ReturnType<typeof createRaftSchema>, RaftState>;

/** For what is safe to tell before this node's own log is on disk: a majority's counts, or nothing depends on it. */
export const early = { early: true } as const;

/** @deprecated Counts the first members. `isMajority` of configuration.ts follows changes. */
export const isMajority = ({ config }: RaftNode, count: number): boolean =>
  count > config.nodes.length / 2;
