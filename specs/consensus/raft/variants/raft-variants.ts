// The catalogue's `raft`: the basic protocol of raft.ts, with the variants and the faults that the constants select.
import { expectOneOf } from "../../../expect-one-of.ts";
import { duplicates, type Spec, SpecError, when } from "../../../language/index.ts";
import type { ClientActions } from "../../log-clients.ts";
import { type PlainRaft, plainRaft } from "../raft.ts";
import { type Clients, withClients } from "./clients.ts";
import { withCoarseSteps } from "./coarse.ts";
import type { Membership } from "./configuration.ts";
import type { ActionsOf, MessageOf, PropertyOf, Raft, RaftNetwork } from "./extend.ts";
import { withLeases } from "./leases.ts";
import { withLemmas } from "./lemmas.ts";
import { withMembership } from "./membership.ts";
import { type Pipelining, withPipelining } from "./pipelining.ts";
import { withPreVote } from "./pre-vote.ts";
import { withReadIndex } from "./read-index.ts";
import type { Reads } from "./reads.ts";
import { withSnapshots } from "./snapshots.ts";
import { keepStableNames } from "./stable-names.ts";
import { withStrictWitnesses } from "./strict.ts";

export interface Constants extends PlainRaft, Membership, Pipelining, Reads, Clients {
  /** Servers may crash and restart. */
  readonly crashes?: boolean;
  /** The network may lose messages. */
  readonly loss?: boolean;
  /** The network may duplicate a message while there are fewer than this many copies of it. */
  readonly copies?: number;
  /** Uses no messages: an election is one step, and so is replicating an entry to one server. */
  readonly coarse?: boolean;
  /** A server that times out first asks whether it could win. It requires messages, so not `coarse`. */
  readonly preVote?: boolean;
  /** Logs are compacted, and the leader sends a snapshot in place of discarded entries. */
  readonly snapshots?: boolean;
  /** Also requires the witnesses `leaderReplaced` and `allCommit`. */
  readonly strict?: boolean;
}

/** Lists the variants in the order in which they are applied. Each may change the actions of those before it. */
const listVariants = (constants: Constants) =>
  [
    [withLemmas, true],
    [withStrictWitnesses, constants.strict],
    [withMembership, constants.membership !== undefined],
    [withPipelining, constants.batch !== undefined],
    [withSnapshots, constants.snapshots],
    [withCoarseSteps, constants.coarse],
    [withReadIndex, constants.reads === "index"],
    [withLeases, constants.reads === "lease"],
    [withPreVote, constants.preVote],
    [withClients, constants.refines || constants.requests],
  ] as const;

const rejectConflicts = ({ reads, ticks, coarse, preVote, requests, membership }: Constants): void => {
  if (reads === "lease" && !coarse)
    throw new SpecError('raft: reads: "lease" needs coarse: true. Only a coarse election respects the promises of a lease.');
  if (reads === "lease" && !ticks)
    throw new SpecError('raft: reads: "lease" needs ticks, the maximum value of a clock. For example, ticks: 3.');
  if (preVote && coarse) throw new SpecError("raft: preVote needs elections with messages. Leave out coarse or preVote.");
  if (requests && membership !== undefined)
    throw new SpecError("raft: requests cannot be combined with membership. Use refines: true instead, or check raft-disk.");
};

/** Switches off the faults that the constants do not ask for, and the property that a single command cannot violate. */
const selectFaults = (base: Raft, { crashes = false, loss = false, copies = 1, values = 1 }: Constants): Raft => ({
  ...base,
  actions: {
    ...base.actions,
    restart: { ...base.actions.restart, when: crashes },
    dropMessage: { ...base.actions.dropMessage, when: loss },
    duplicateMessage: { ...duplicates(base.state.network, { copies }), when: copies > 1 },
  },
  steps: { ...base.steps, logsClientCommand: when(values > 1, base.steps!.logsClientCommand) },
});

type Variant = ReturnType<ReturnType<typeof listVariants>[number][0]>;
type Message = MessageOf<ReturnType<typeof withSnapshots>> | MessageOf<ReturnType<typeof withPreVote>>;
type Intersection<U> = (U extends unknown ? (each: U) => void : never) extends (all: infer I) => void ? I : never;
type ForAnyMessage = Record<"updateTerm" | "dropStaleResponse", { m: Message }> &
  Record<"dropMessage" | "duplicateMessage", { message: Message }>;
type Merge<T> = { [K in keyof T]: T[K] };

/** The state of any instance. It has the messages of all variants, and the fields of none. */
export type Schema = Merge<Omit<Raft["state"], "network"> & { network: RaftNetwork<Message> }>;
/** The actions of all variants. An instance has only those that its constants select. */
export type Actions = Merge<Omit<Intersection<ActionsOf<Variant>>, keyof ForAnyMessage> & ForAnyMessage & ClientActions>;
export type Property = PropertyOf<Variant>;

export const raft = (constants: Constants): Spec<Schema, Actions, Property> => {
  if (constants.membership !== undefined) expectOneOf("membership", constants.membership, ["single", "joint"]);
  if (constants.reads !== undefined) expectOneOf("reads", constants.reads, ["index", "lease"]);
  rejectConflicts(constants);
  let result: object = selectFaults(plainRaft(constants), constants);
  // Which variants there are depends on the constants, so the compiler cannot follow this loop.
  for (const [variant, isSelected] of listVariants(constants)) if (isSelected) result = variant(result as Raft, constants);
  return keepStableNames(result as Raft) as Spec<Schema, Actions, Property>;
};
