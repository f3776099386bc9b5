// Adds the properties and ghost variables that only the proof needs. The ghosts record the past, and no guard reads them.
import {
  boolean,
  ghost,
  listOf,
  mapOf,
  optional,
  type Read,
  range,
  record,
  spec,
  type Write,
} from "../../../language/index.ts";
import { initOf, variantOf } from "../../../variant.ts";
import { addFinality } from "../../log-finality.ts";
import { lastTerm } from "../log.ts";
import { type Constants, raftDisk } from "../raft-disk.ts";
import { createPriorMajorityTest, restateGuards } from "./restated-guards.ts";
import { type Disk, has, homeOf, isLed, isSame, type ServerId, type Variables } from "./state.ts";

/** By part 2, the term of a log's last entry and its size identify it. */
export const summarize = ({ currentTerm, votedFor, log }: Disk) => ({
  term: currentTerm,
  vote: votedFor,
  last: lastTerm(log),
  size: log.length,
});
export type Summary = ReturnType<typeof summarize>;
type ReadStep = { readonly name: string; readonly args: { readonly i: ServerId; readonly read: number } };

/** Adds the properties that only this proof states. A test also adds them to the spec's mutants. */
export const strengthen = (plain: ReturnType<typeof raftDisk>): typeof plain => {
  const Term = plain.state.sent.keys;
  /** What a new read must see includes every commit so far. `readsLinearizable` takes that on trust from the history. */
  const readsMustSeeCommits = (before: Read<Variables>, after: Read<Variables>, { name }: { name: string }) =>
    name !== "beginRead" || Term.every((t) => before.sent[t].commitIndex <= after.history.read[after.readsBegun].mustSee);
  /** A read sees no entry that its server has not committed. */
  const readsSeeOnlyCommits = (before: Read<Variables>, after: Read<Variables>, { name, args }: ReadStep) =>
    name !== "answerRead" || (after.history.read[args.read].saw ?? 0) <= before.server[args.i].commitIndex;
  const extended = {
    ...plain,
    steps: { ...plain.steps, readsMustSeeCommits, readsSeeOnlyCommits },
    properties: [...plain.properties, "readsMustSeeCommits", "readsSeeOnlyCommits"],
  };
  return addFinality(extended as typeof plain, Term, (s, t) => s.sent[t], isSame);
};

export const raftDiskWithSummaries = (constants: Constants) => {
  const plain = strengthen(raftDisk(constants));
  const actions = restateGuards(plain, constants);
  const { timeout, updateTerm, grantVote, appendEntry, acceptEntries, sync, restart } = actions;
  const { becomeLeader, advanceCommitIndex, changeVoters, truncateLog, recordLeader } = actions;
  const Server = plain.state.server.keys;
  const Term = range(0, constants.terms);
  const Summary = record({ term: Term, vote: optional(Server), last: Term, size: range(0, constants.entries) });
  const Queue = listOf(record({ before: Summary, after: Summary }), { atMost: Math.max(1, constants.lag) });
  const RealTerm = plain.state.sent.keys;
  const Position = range(-1, constants.entries - 1);
  const Reign = record({
    /** At the election: the position of the leader's last entry, its votes, and the number of reads that had begun. */
    inherited: Position,
    electors: mapOf(Server, boolean),
    readsBegun: plain.state.readsBegun,
    /** For the log up to each position, its last change and its anchor. */
    marks: mapOf(Position, record({ change: Position, anchor: Position })),
    /** If the leader advanced its commit index to exactly this position, where its log ended then. */
    decided: mapOf(Position, Position),
    /** With `changesOnApply`, the position of the last applied change at the election. */
    electedWith: Position,
    /** The position of the entry that names the voters of each decision. */
    decidedWith: mapOf(Position, Position),
    /** The first later term whose leader lacks this entry, or one more than the last term. */
    lostIn: mapOf(Position, range(0, constants.terms + 1)),
  });
  /** For each position, the first decision of the earliest term that has committed it. */
  const first = mapOf(Position, record({ term: Term, position: Position }));
  const state = { ...plain.state, proof: ghost({ queue: mapOf(Server, Queue), term: mapOf(RealTerm, Reign), first }) };
  type Draft = Write<typeof state>;
  const noReign = {
    inherited: -1,
    electors: false,
    readsBegun: 0,
    marks: { change: -1, anchor: -1 },
    decided: -1,
    electedWith: -1,
    decidedWith: -1,
    lostIn: 0,
  };

  const findLoss = (s: Draft, t: number, k: number, term: number) =>
    RealTerm.values.find((u) => u > t && isLed(s, u) && !has(s.sent[u].log, k, term)) ?? constants.terms + 1;

  const hasPriorMajority = createPriorMajorityTest(plain.state, constants);
  const findDecisionSeat = (s: Draft, i: ServerId, index: number) => {
    if (constants.changesOnApply) return s.server[i].appliedIndex - 1;
    return hasPriorMajority(s, i, index) ? index - 2 : s.sent[s.server[i].currentTerm].log.length - 1;
  };

  const recordProposal =
    <Args extends { readonly i: ServerId }>(effect: (s: Write<Variables>, args: Args) => unknown, isChange: boolean) =>
    (s: Draft, args: Args): undefined => {
      const { currentTerm: t, commitIndex } = s.server[args.i];
      const k = s.sent[t].log.length;
      const { marks, lostIn } = s.proof.term[t];
      marks[k].change = isChange ? k : marks[k - 1].change;
      marks[k].anchor = isChange ? commitIndex - 1 : marks[k - 1].anchor;
      lostIn[k] = findLoss(s, t, k, t);
      effect(s, args);
    };

  const recordElection = (s: Draft, i: ServerId) => {
    const { currentTerm: u, log } = s.server[i];
    const reign = s.proof.term[u];
    reign.inherited = log.length - 1;
    reign.electedWith = s.server[i].appliedIndex - 1;
    reign.readsBegun = s.readsBegun;
    for (const j of Server) reign.electors[j] = s.sent[u].candidate[i].votes.has(j);
    for (const t of RealTerm)
      for (const k of Position) {
        const { lostIn } = s.proof.term[t];
        const earlier = s.sent[t].log;
        if (t < u && u < lostIn[k] && k >= 0 && k < earlier.length && !has(log, k, earlier[k].term)) lostIn[k] = u;
      }
    for (const k of Position) if (k >= 0 && k < log.length) reign.lostIn[k] = findLoss(s, u, k, log[k].term);
    reign.marks = s.proof.term[homeOf(log)].marks;
  };

  const recordWrite =
    <Args extends { readonly i: ServerId }>(effect: (s: Draft, args: Args) => unknown) =>
    (s: Write<typeof state>, args: Args): undefined => {
      const before = summarize(s.server[args.i]);
      effect(s, args);
      s.proof.queue[args.i].push({ before, after: summarize(s.server[args.i]) });
    };

  const withGhost = spec({
    name: "raft-disk",
    state,
    init: { ...initOf(plain), proof: { queue: [], term: noReign, first: { term: 0, position: -1 } } },
    actions: {
      ...actions,
      timeout: { ...timeout, effect: recordWrite(timeout.effect) },
      updateTerm: { ...updateTerm, effect: recordWrite(updateTerm.effect) },
      grantVote: { ...grantVote, effect: recordWrite(grantVote.effect) },
      appendEntry: { ...appendEntry, effect: recordWrite(recordProposal(appendEntry.effect, false)) },
      changeVoters: { ...changeVoters, effect: recordWrite(recordProposal(changeVoters.effect, true)) },
      truncateLog: { ...truncateLog, effect: recordWrite(truncateLog.effect) },
      recordLeader: { ...recordLeader, effect: recordWrite(recordLeader.effect) },
      becomeLeader: {
        ...becomeLeader,
        effect: (s: Draft, args: { readonly i: ServerId }): undefined => {
          recordElection(s, args.i);
          becomeLeader.effect(s, args);
        },
      },
      advanceCommitIndex: {
        ...advanceCommitIndex,
        effect: (s: Draft, args: { readonly i: ServerId; readonly index: number }): undefined => {
          const t = s.server[args.i].currentTerm;
          s.proof.term[t].decided[args.index - 1] = s.sent[t].log.length - 1;
          s.proof.term[t].decidedWith[args.index - 1] = findDecisionSeat(s, args.i, args.index);
          for (const k of Position) {
            const { term } = s.proof.first[k];
            if (k >= 0 && k < args.index && (term === 0 || term > t)) s.proof.first[k] = { term: t, position: args.index - 1 };
          }
          advanceCommitIndex.effect(s, args);
        },
      },
      acceptEntries: { ...acceptEntries, effect: recordWrite(acceptEntries.effect) },
      sync: {
        ...sync,
        effect: (s: Write<typeof state>, args: { readonly i: ServerId }): undefined => {
          sync.effect(s, args);
          s.proof.queue[args.i].shift();
        },
      },
      restart: {
        ...restart,
        effect: (s: Write<typeof state>, args: { readonly i: ServerId; readonly commitIndex: number }): undefined => {
          restart.effect(s, args);
          s.proof.queue[args.i] = [];
        },
      },
    },
  });
  return variantOf(plain, withGhost);
};

export type Spec = ReturnType<typeof raftDiskWithSummaries>;
export type State = Read<Spec["state"]>;
/** Where `when` makes a lemma, this name keeps the compiler from writing out the whole type of the state. */
export type Lemma = (s: State) => boolean;
export type Queue = State["proof"]["queue"][ServerId];
