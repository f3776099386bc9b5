// What the nodes of Zab say and know, for a given state machine.
import { z } from "zod";
import { interval, natural } from "../../kit/fields.ts";
import type { PendingRequest } from "../../kit/log/forwarding.ts";
import type { Node } from "../../kit/protocol.ts";
import { schema, type Tagged, unionOf } from "../../kit/schema.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";
import { type Ballot, ballot } from "../ballot.ts";
import type { History } from "./history.ts";

const [epoch, at] = [ballot, natural];

export const createZabSchema = ({ commands, results }: AnyStateMachine) => {
  const request = z.object({ session: z.string(), seq: natural });
  const command = unionOf(commands);
  const end = z.object({ epoch, at });
  const transactions = z.array(z.object({ epoch, request, command }));
  /** The state machine after all transactions up to `last`, with the requests that it has answered. */
  const snapshot = z.object({ last: end, machine: z.unknown(), answered: z.unknown() });
  return schema({
    config: {
      election: interval(150, 300).describe(
        "milliseconds without a leader after which a node tries to lead",
      ),
      synchronisation: interval(10_000, 10_000).describe(
        "milliseconds that a new leader waits for others to take its history",
      ),
      heartbeat: interval(40, 40).describe("milliseconds between a leader's messages"),
      askAgain: interval(500, 1_000).describe(
        "milliseconds after which a client's request is passed on again",
      ),
      batch: natural.min(1).default(1_000).describe("transactions in a message at most"),
      keep: natural
        .default(10_000)
        .describe(
          "delivered transactions kept for nodes that lag; beyond that they get a snapshot",
        ),
    },
    messages: {
      // Election.
      /** Hears no leader, and would lead with a history that is as recent as this. */
      Looking: { currentEpoch: epoch, last: end },
      /** Hears none either, and has no more recent history. */
      Vote: {},

      // Discovery.
      NewEpoch: { epoch },
      /** Follows no older leader from here on, and has a history with these ends. */
      AckEpoch: { epoch, currentEpoch: epoch, ends: z.array(end) },
      Conflict: { acceptedEpoch: epoch },

      // Synchronisation.
      /** What follows the first `after` transactions in the leader's history, which had `start` when its epoch began. */
      NewLeader: { epoch, start: at, after: at, transactions },
      /** The same, where the leader has dropped what a node lacks. */
      Snapshot: { epoch, start: at, snapshot },
      /** Has the leader's history. */
      AckLeader: { epoch, upTo: at },

      // Broadcast.
      Propose: { epoch, after: at, transactions },
      Ack: { epoch, upTo: at },
      /** A majority has everything up to here. Says also that the leader is alive. */
      Commit: { epoch, upTo: at },

      /** A client's request, from the node that it asked to the leader. */
      Ask: { request, command },
    },
    records: {
      AcceptedEpoch: { epoch },
      CurrentEpoch: { epoch },
      /** These follow the first `after` transactions. Whatever did so before is gone. */
      History: { after: at, transactions },
      /** The whole history: a snapshot, and what follows. */
      Delivered: { snapshot, transactions },
    },
    commands,
    results,
    timers: { election: {}, heartbeat: {}, askAgain: {} },
  });
};

/** What a leader knows of a node that has promised to follow it, itself among them. */
export interface Follower {
  /** Its history was more recent when it promised. */
  readonly isAhead: boolean;
  /** It has taken over the leader's history. */
  isSynchronised: boolean;
  /** It has so much of the leader's history, and was sent so much. */
  has: number;
  sent: number;
  /** Heartbeats since it got ahead. */
  idle: number;
  /** Since the leader last looked who follows it. */
  isHeard: boolean;
}

export interface ZabState {
  // On disk.
  /** It follows no leader of an older epoch. */
  acceptedEpoch: Ballot;
  /** The epoch of the latest leader whose history it has taken over. */
  currentEpoch: Ballot;
  history: History;

  // Lost in a crash, but for the last snapshot.
  /** So many transactions are given to the state machine. */
  delivered: number;
  machine: unknown;
  answered: Record<string, Record<number, Tagged>>;

  // Lost in a crash.
  phase: "election" | "discovery" | "synchronisation" | "broadcast";
  /** Who broadcasts. */
  leader: string | null;
  /** The greatest round of an epoch that was heard of. */
  round: number;
  votes: string[];
  /** Requests of this node's own clients that are not answered, by name. */
  waiting: Record<string, PendingRequest>;

  // A leader's.
  followers: Record<string, Follower>;
  /** How long its history was when its epoch began. */
  start: number;
  committed: number;
  /** Names of the requests that it has proposed, until they are delivered. */
  proposed: Record<string, true>;
}

export type ZabNode = Node<ReturnType<typeof createZabSchema>, ZabState>;

export const isMajority = ({ config }: ZabNode, count: number): boolean =>
  count > config.nodes.length / 2;
