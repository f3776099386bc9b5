// What the nodes of Multi-Paxos say and know, for a given state machine.
import { z } from "zod";
import { interval, natural } from "../../kit/fields.ts";
import type { Node, RequestId } from "../../kit/protocol.ts";
import { schema, type Tagged, unionOf } from "../../kit/schema.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";
import { type Ballot, ballot } from "../ballot.ts";

const slot = natural;

/** What stands in a slot. A no-op has neither. */
export interface Entry {
  readonly request?: RequestId | undefined;
  readonly command?: Tagged | undefined;
}

export interface Vote {
  readonly ballot: Ballot;
  readonly entry: Entry;
}

export const createMultiPaxosSchema = ({ commands, results }: AnyStateMachine) => {
  const request = z.object({ session: z.string(), seq: natural });
  const command = unionOf(commands);
  const entry = z.object({ request: request.optional(), command: command.optional() });
  /** The state machine after the first `executed` slots, with the requests that it has answered. */
  const snapshot = z.object({ executed: slot, machine: z.unknown(), answered: z.unknown() });
  return schema({
    config: {
      election: interval(150, 300).describe(
        "milliseconds without a leader after which a node tries to lead",
      ),
      heartbeat: interval(40, 40).describe("milliseconds between a leader's messages"),
      askAgain: interval(500, 1_000).describe(
        "milliseconds after which a client's request is passed on again",
      ),
      batch: natural.min(1).default(100).describe("slots that are proposed again at a time"),
      keep: natural
        .default(10_000)
        .describe("executed slots kept for nodes that lag; beyond that they get a snapshot"),
    },
    messages: {
      /** Hears no leader. Whoever does not either says so, too. */
      Missing: {},
      MissingToo: {},
      /** Phase 1, for all slots after those that the candidate has executed. */
      Prepare: { ballot, executed: slot },
      Promise: { ballot, votes: z.array(z.object({ slot, ballot, entry })) },
      /** Phase 2, for one slot. */
      Accept: { ballot, slot, entry },
      Accepted: { ballot, slot },
      /** The same for several slots, from this one on. */
      AcceptAll: { ballot, slot, entries: z.array(entry) },
      AcceptedAll: { ballot, slot, count: natural },
      /** A later ballot was promised. */
      Conflict: { promised: ballot },
      /** All slots up to this one are chosen. Says also that the leader is alive. */
      Chosen: { ballot, upTo: slot },
      /** The leader has not sent all that is chosen, or it was lost. */
      Behind: { executed: slot },
      CatchUp: { snapshot },
      /** From a node that lost its disk, see joining.ts. */
      Rejoin: { executed: slot },
      Welcome: {},
      /** A client's request, from the node that it asked to the leader. */
      Ask: { request, command },
    },
    records: {
      Promised: { ballot },
      Accepted: { ballot, slot, entry },
      Executed: { snapshot },
      /** The votes up to this slot are what was chosen. */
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
  // On disk.
  promised: Ballot;
  /** The latest vote in each slot after `base`. */
  votes: Record<number, Vote>;
  base: number;
  /** For a node that lost its disk and does not count yet, the others that are there. */
  joining: string[] | null;

  // Lost in a crash, but for the last snapshot and what was learned since.
  executed: number;
  /** `executed`, as far as the log has it. */
  learned?: number;
  machine: unknown;
  answered: Record<string, Record<number, Tagged>>;

  // Lost in a crash.
  role: "follower" | "candidate" | "leader";
  leader: string | null;
  /** The greatest round that was heard of. */
  round: number;
  /** Requests of this node's own clients that are not answered, by name. */
  waiting: Record<string, { readonly request: RequestId; readonly command: Tagged }>;
  /** The timer for them is set. It always is while there are any. */
  asksAgain?: boolean;

  /** The nodes that hear no leader, as far as they have told this one. */
  missing: string[];
  /** A candidate's: the votes that each node has reported. */
  promises: Record<string, readonly (Vote & { readonly slot: number })[]>;

  // A leader's.
  next: number;
  /** All slots up to this one are chosen. */
  chosen: number;
  /** The slots after it, with the nodes that have accepted. */
  proposals: Record<number, { readonly entry: Entry; readonly accepted: string[] }>;
  /** Requests that get their slots once all that has arrived is read. */
  gathered?: Entry[];
  /** Names of the requests that it has gathered or proposed, until they are executed. */
  proposed: Record<string, true>;
  /** `next` at the last heartbeat: slots before it have had their time. */
  late: number;
  /** Heartbeats in a row at which slots were late, with none chosen in between. */
  stuck: number;
  /** Where each node stood that was sent what it lacks, and the heartbeats until it is sent the same again. */
  helped: Record<string, { readonly executed: number; beats: number }>;
}

export type MultiPaxosNode = Node<ReturnType<typeof createMultiPaxosSchema>, MultiPaxosState>;

export const isMajority = ({ config }: MultiPaxosNode, count: number): boolean =>
  count > config.nodes.length / 2;
