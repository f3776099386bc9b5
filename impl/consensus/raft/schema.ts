// What Raft's nodes say and keep, for a given state machine.
import { z } from "zod";
import { interval, natural, node } from "../../kit/fields.ts";
import { withClusterCommands } from "../../kit/log/cluster-commands.ts";
import { schema, unionOf } from "../../kit/schema.ts";
import { type AnyStateMachine, resultSchema } from "../../kit/state-machine.ts";
import { bundleField } from "./bundle.ts";

const [term, index] = [natural, natural];
const request = z.object({ session: z.string(), seq: natural });
const member = z.object({
  id: node,
  address: z.string().nullable(),
  votes: z.boolean(),
  replaces: node.optional(),
  since: natural.optional(),
});
const members = z.array(member).readonly();

export const createRaftSchema = (machine: AnyStateMachine) => {
  const { commands, results } = withClusterCommands(machine);
  const command = unionOf(commands);
  /** A leader's first entry has neither command nor members. */
  const entry = z.object({
    ...{
      term,
      request: request.optional(),
      command: command.optional(),
      members: members.optional(),
    },
    ...{ bundle: bundleField(command).optional(), count: natural.min(1).optional() },
  });
  const entries = z.array(entry);
  return schema({
    config: {
      election: interval(150, 300).describe(
        "milliseconds without a leader after which a node stands for election",
      ),
      heartbeat: interval(40, 40).describe("milliseconds between a leader's messages"),
      batch: natural.default(1_000).describe("commands at which a message is full"),
      keep: natural
        .default(10_000)
        .describe("committed commands kept for nodes that lag; beyond that they get a snapshot"),
      piece: natural
        .min(2)
        .default(262_144)
        .describe("characters of a snapshot in a message at most"),
    },
    messages: {
      /** Whether it would be granted a vote: a node that was cut off must not depose a leader that others hear. */
      PreVoteRequest: { term, lastLogTerm: term, lastLogIndex: index },
      PreVoteResponse: { term, granted: z.boolean() },
      RequestVoteRequest: { term, lastLogTerm: term, lastLogIndex: index },
      RequestVoteResponse: { term, granted: z.boolean() },
      AppendEntriesRequest: {
        ...{
          term,
          round: natural,
          prevLogIndex: index,
          prevLogTerm: term,
          entries,
          commitIndex: index,
        },
        /** Makes a release that knows no bundles refuse the message. */
        bundles: z.literal(true).optional(),
      },
      /** Answers this, and the last piece of a snapshot. Of a refusal, `matchIndex` is where the logs may agree at best. */
      AppendEntriesResponse: { term, round: natural, success: z.boolean(), matchIndex: index },
      /** A piece of the state after all entries up to `index`, the last of which is of `lastTerm`. It begins at character `at`. */
      InstallSnapshotRequest: {
        ...{ term, round: natural, index, lastTerm: term, members },
        ...{ at: natural, text: z.string(), isLast: z.boolean() },
      },
      /** The receiver has so many characters. */
      InstallSnapshotResponse: { term, round: natural, index, at: natural },
      /** The leader wants this node to lead. */
      TimeoutNow: { term },
      /** To itself: entries up to here are committed. Only scripts and handlers written for earlier releases send it. */
      Commit: { index },
      /** To itself: it is about to be stopped. */
      Resign: {},
      /** A client's request, from the node that it asked to the leader, and the answer back. `first`: another was asked before. */
      Ask: { request, command, first: node.optional() },
      Answer: { request, result: resultSchema(results) },
    },
    records: {
      Term: { term, votedFor: node.nullable() },
      /** Who belonged to the cluster when this node first ran. */
      Members: { members },
      /** They follow the entry `prevLogIndex`. Whatever did so before is gone. */
      Entries: { prevLogIndex: index, entries },
      /** The same, with bundles among them. */
      Bundles: { prevLogIndex: index, entries },
      /** A piece of a snapshot, from the leader of `term`; from this node itself in term 0. At 0 another snapshot begins. */
      Piece: { term, index, at: natural, text: z.string() },
      /** The pieces are all there. */
      Installed: { index, term, members },
      /** How version 1 wrote snapshots. */
      Snapshot: {
        snapshot: z.object({ index, term, machine: z.unknown(), answered: z.unknown() }),
      },
    },
    commands,
    results,
    timers: { election: {}, heartbeat: {}, askAgain: {}, flush: {}, commit: { index } },
  });
};
