// The settings, messages, log records and state of a Multi-Paxos node.

import { z } from "zod";
import { interval, natural } from "../../kit/fields.ts";
import { transferMessages } from "../../kit/log/snapshot-transfer.ts";
import { snapshotPartRecord } from "../../kit/log/snapshots.ts";
import { loggedCommand } from "../../kit/machine/versions.ts";
import type { Node, RequestId } from "../../kit/protocol.ts";
import { schema, type Tagged } from "../../kit/schema.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";
import { type Ballot, ballot } from "../ballot.ts";

const slot = natural;

/** The content of a slot. A no-op has neither field. */
export interface Entry {
  readonly request?: RequestId | undefined;
  readonly command?: Tagged | undefined;
}

export interface Vote {
  readonly ballot: Ballot;
  readonly entry: Entry;
}

export const createMultiPaxosSchema = (machine: AnyStateMachine) => {
  const { commands, results } = machine;
  const request = z.object({ session: z.string(), seq: natural });
  const command = loggedCommand(machine);
  const entry = z.object({ request: request.optional(), command: command.optional() });
  /** The state machine after the first `executed` slots, and the results kept for retries. */
  const snapshot = z.object({ executed: slot, machine: z.unknown(), answered: z.unknown() });
  return schema({
    config: {
      election: interval(150, 300).describe(
        "milliseconds without a leader before a node starts an election",
      ),
      heartbeat: interval(40, 40).describe("milliseconds between the leader's heartbeats"),
      askAgain: interval(500, 1_000).describe(
        "milliseconds before a client's request is forwarded to the leader again",
      ),
      batch: natural
        .min(1)
        .default(100)
        .describe("maximum number of slots that are resent at once"),
      keep: natural
        .default(10_000)
        .describe("executed slots kept for nodes that lag; beyond that they get a snapshot"),
    },
    messages: {
      /** Pre-vote: the sender has no leader. A node that has none either replies MissingToo. */
      Missing: {},
      MissingToo: {},
      /** Phase 1, for all slots after those that the candidate has executed. */
      Prepare: { ballot, executed: slot },
      Promise: { ballot, votes: z.array(z.object({ slot, ballot, entry })) },
      /** Phase 2, for one slot. */
      Accept: { ballot, slot, entry },
      Accepted: { ballot, slot },
      /** Phase 2, for consecutive slots starting at `slot`. Without entries, it is a probe. */
      AcceptAll: { ballot, slot, entries: z.array(entry) },
      AcceptedAll: { ballot, slot, count: natural },
      /** The acceptor has promised a higher ballot. */
      Conflict: { promised: ballot },
      /** All slots up to this one are chosen. It also serves as the leader's heartbeat. */
      Chosen: { ballot, upTo: slot },
      /** The sender lacks some chosen entries. */
      Behind: { executed: slot },
      CatchUp: { snapshot },
      ...transferMessages("CatchUp", { snapshot }),
      /** Sent by a node that lost its disk; see rejoin.ts. */
      Rejoin: { executed: slot },
      Welcome: {},
      /** Forwards a client's request to the leader. */
      Ask: { request, command },
    },
    records: {
      Promised: { ballot },
      Accepted: { ballot, slot, entry },
      Executed: { snapshot },
      ...snapshotPartRecord,
      /** This node's votes up to this slot are the chosen entries. */
      Learned: { upTo: slot },
      Joining: {},
      Joined: {},
    },
    commands,
    results,
    timers: { election: {}, heartbeat: {}, askAgain: {}, gathered: {}, chosen: {} },
  });
};

export interface MultiPaxosState {
  // Durable.
  promised: Ballot;
  /** The latest vote in each slot after `base`. */
  votes: Record<number, Vote>;
  base: number;
  /** Null unless the node is rejoining after a disk loss. Then it lists who has welcomed it. */
  joining: string[] | null;

  // Rebuilt after a crash, from the last snapshot and the Learned records since.
  executed: number;
  /** The value of `executed` in the last Learned record. */
  learned?: number;
  /** The size of the commands that were executed since that record. */
  unrecordedSize?: number;
  machine: unknown;
  /** Results by session and sequence number, so that a retried request runs only once. */
  answered: Record<string, Record<number, Tagged>>;

  // Volatile.
  role: "follower" | "candidate" | "leader";
  leader: string | null;
  /** The highest round seen in a Conflict. */
  round: number;
  /** Unanswered requests of this node's own clients, by request key. */
  waiting: Record<string, { readonly request: RequestId; readonly command: Tagged }>;
  /** Whether the retry timer is set, which it always is while requests are waiting. */
  asksAgain?: boolean;

  /** Multiplies the election timeout while large votes are being recovered. */
  slowdown?: number | undefined;
  /** The nodes that have granted a pre-vote. */
  missing: string[];
  /** For a candidate: the votes that each node reported with its promise. */
  promises: Record<string, readonly (Vote & { readonly slot: number })[]>;

  // Volatile, and used only by the leader.
  /** The next free slot. */
  next: number;
  /** All slots up to this one are chosen. */
  chosen: number;
  /** The slots after `chosen`, with the nodes that have accepted each. */
  proposals: Record<number, { readonly entry: Entry; readonly accepted: string[] }>;
  /** The pending batch: requests that get their slots once all pending input has been read. */
  gathered?: Entry[];
  /** The keys of requests that are batched or proposed, and not yet executed. */
  proposed: Record<string, true>;
  /** The value of `next` at the last heartbeat. Unchosen slots before it are overdue. */
  late: number;
  /** The number of consecutive heartbeats with overdue slots and no progress. */
  stuck: number;
  /** The heartbeats since a majority last responded, and the nodes that have responded since. */
  silence?: { beats: number; readonly responders: string[] } | undefined;
  /** For each node sent a catch-up: its position then, and the heartbeats until a resend. */
  helped: Record<string, { readonly executed: number; beats: number }>;
}

export type MultiPaxosNode = Node<ReturnType<typeof createMultiPaxosSchema>, MultiPaxosState>;

export const isMajority = ({ config }: MultiPaxosNode, count: number): boolean =>
  count > config.nodes.length / 2;
