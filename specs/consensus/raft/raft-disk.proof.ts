/**
 * Why raft-disk.ts keeps its five invariants, for any number of servers, terms, entries, commands, pending writes and reads.
 * Leaders may add and remove voters, and all `freedoms` are on. Run it with `quorate prove raft-disk`. There are two theorems,
 * for changes that take effect when they are appended, and when they are applied. Their lemmas differ only in part 3.
 * Two short theorems at the end add clients, and prove validity.
 *
 * The argument has five parts. They are one induction, since who votes depends on what is committed.
 *
 * 1. Votes. A vote is sent only when it is on disk, and a disk's term never falls. So a server votes once in a term, even
 *    across crashes, until that term has a leader.
 * 2. Logs. A term's one leader only appends, so each term has one log, which only grows. Every log in memory or on disk is a
 *    prefix of the log of its last entry's term. Two logs that share an entry therefore share all entries before it.
 * 3. Voters. A leader commits an entry of its own before it changes the voters. Call that entry the *anchor* of the logs whose
 *    last change this is. If two logs have each other's anchors, their voters are *near*: they differ in at most one server.
 *    Their majorities then overlap. With `changesOnApply`, the anchor is the last applied change, and the same holds because
 *    the log of a candidate or leader has at most one more.
 * 4. Commits. A server keeps what it has acknowledged, and votes only for logs that have it, until some later leader lacks it.
 *    The first such leader has all earlier commits, so its voters are near, and the entry cannot be committed. Likewise, there
 *    is no first committed entry that a winning candidate lacks. So two winners of one term have near voters, and are the same.
 *    That first leader's voters are also near to those before the entry, so a sole voter may commit the addition of a second.
 * 5. Reads. If a majority confirms a leader after a read began, no later term had a leader when it began: the first would have
 *    had near voters. A leader that has committed an entry of its own has also committed all that earlier terms did.
 *
 * The guards test a server's memory, but its disk sends the messages, any number of writes later. To connect the two, a ghost
 * queue records a summary of the memory before and after each pending write. The disk passes through the same summaries.
 *
 * Below, `t` and `u` are terms, `c` is a candidate, and the positions `k`, `p` and `q` count from 0. -1 means none.
 */
import type { AnySpec, Id, Instance, Premises, Read, Write } from "../../language/index.ts";
import { boolean, ghost, instancesOf, listOf, mapOf, optional, range, record, spec, when } from "../../language/index.ts";
import { initOf, variantOf } from "../../variant.ts";
import { addFinality } from "../log-finality.ts";
import { addLogValidity, createValidityProof } from "../log-validity.ts";
import { holds, lastTerm, termAt } from "./log.ts";
import { type Constants, raftDisk } from "./raft-disk.ts";

type ServerId = Id<"server">;
type Variables = ReturnType<typeof raftDisk>["state"];
type Memory = Read<Variables>["server"][ServerId];
type Disk = Memory["disk"];
type Log = Memory["log"];
type Sent = Read<Variables>["sent"][number];

const has = (log: Log, k: number, term: number) => k < log.length && log[k].term === term;
const isLed = (s: Pick<Read<Variables>, "sent">, t: number) => s.sent[t].leaders.size > 0;
/** A term whose log begins with this one. */
const homeOf = (log: Log) => (log.length === 0 ? 1 : log[log.length - 1].term);

// The restated guards.

/**
 * Whether a majority of the voters *before* an entry has acknowledged it. The spec lets such a majority commit only if it is the
 * sole voter, but the argument is the same for any.
 */
const createPriorMajorityTest = ({ server }: Variables, { voters, changesOnApply = false }: Constants) => {
  const founders = server.keys.values.slice(0, voters);
  return (s: Pick<Read<Variables>, "server" | "sent">, i: ServerId, index: number) => {
    if (changesOnApply) return false;
    const { log, currentTerm } = s.server[i];
    const prior = index > 1 ? log[index - 2].voters : founders;
    let margin = 0;
    for (const j of server.keys) if (prior.includes(j)) margin += s.sent[currentTerm].acknowledged[j] >= index ? 1 : -1;
    return margin > 0;
  };
};

/**
 * The solver cannot use these six conditions in the form that the spec has. Each of the forms here holds whenever the spec's
 * does, so the proof covers all of its steps. test/specs/proofs/raft-guards.test.ts compares them on arbitrary states.
 */
const restateGuards = ({ state, actions }: ReturnType<typeof raftDisk>, constants: Constants): typeof actions => {
  type State = Omit<Read<Variables>, "history">;
  type Args = { readonly i: ServerId; readonly index: number; readonly read: number };
  const { changesOnApply = false } = constants;
  const Server = state.server.keys;
  const founders = Server.values.slice(0, constants.voters);
  const votersAt = (log: Log, index: number) => (index > 0 ? log[index - 1].voters : founders);
  const areSame = (one: readonly ServerId[], other: readonly ServerId[]) =>
    Server.every((j) => one.includes(j) === other.includes(j));
  const sentInTerm = (s: State, i: ServerId) => s.sent[s.server[i].currentTerm];

  /** The position of the first entry after `index` that names other voters, or the length of the log. */
  const findChange = (log: Log, index: number) => {
    for (let k = index; k < log.length; k++) if (!areSame(log[k].voters, votersAt(log, index))) return k;
    return log.length;
  };
  /** The spec counts changes between neighbouring entries, from which this follows only by an induction along the log. */
  const hasNoChangeAfter = (log: Log, index: number) => {
    for (let k = index; k < log.length; k++) if (!areSame(log[k].voters, votersAt(log, index))) return false;
    return true;
  };
  /** Counts the votes for minus those against. In this form the prover sees that majorities of near voters overlap. */
  const isQuorum = (s: State, i: ServerId, isFor: (j: ServerId) => boolean) => {
    const { log, appliedIndex } = s.server[i];
    const voters = votersAt(log, changesOnApply ? appliedIndex : log.length);
    let margin = 0;
    for (const j of Server) if (voters.includes(j)) margin += isFor(j) ? 1 : -1;
    return margin > 0;
  };
  const isStoredEverywhere = (s: State, i: ServerId, index: number) =>
    termAt(s.server[i].log, index) < s.server[i].currentTerm &&
    Server.every((j) => j === i || sentInTerm(s, i).acknowledged[j] >= index);
  const hasPriorMajority = createPriorMajorityTest(state, constants);

  const restate = <Action extends { guard?: object }>(
    action: Action,
    conditions: Record<string, (s: State, args: Args) => boolean>,
  ): Action => ({ ...action, guard: { ...action.guard, ...conditions } });

  return {
    ...actions,
    timeout: restate(actions.timeout, {
      votersAreRecent: (s, { i }) =>
        !changesOnApply || hasNoChangeAfter(s.server[i].log, findChange(s.server[i].log, s.server[i].appliedIndex) + 1),
    }),
    becomeLeader: restate(actions.becomeLeader, {
      elected: (s, { i }) => isQuorum(s, i, (j) => sentInTerm(s, i).candidate[i].votes.has(j)),
    }),
    advanceCommitIndex: restate(actions.advanceCommitIndex, {
      acknowledged: (s, { i, index }) =>
        isQuorum(s, i, (j) => sentInTerm(s, i).acknowledged[j] >= index) ||
        isStoredEverywhere(s, i, index) ||
        hasPriorMajority(s, i, index),
    }),
    learnCommitIndex: restate(actions.learnCommitIndex, {
      /** The spec asks only the latest term that has committed the index. */
      committed: (s, { i, index }) => {
        const entryTerm = termAt(s.server[i].log, index);
        return state.sent.keys.some(
          (t) => t <= s.server[i].currentTerm && s.sent[t].commitIndex >= index && holds(s.sent[t].log, index, entryTerm),
        );
      },
    }),
    changeVoters: restate(actions.changeVoters, {
      noPendingChange: (s, { i }) => {
        const { log, appliedIndex, commitIndex } = s.server[i];
        return hasNoChangeAfter(log, changesOnApply ? appliedIndex : commitIndex);
      },
    }),
    answerRead: restate(actions.answerRead, {
      confirmed: (s, { i, read }) => isQuorum(s, i, (j) => j === i || sentInTerm(s, i).confirmed[j] >= read),
    }),
  };
};

// The ghosts.

/** By part 2, the term of a log's last entry and its size identify it. */
const summarize = ({ currentTerm, votedFor, log }: Disk) => ({
  term: currentTerm,
  vote: votedFor,
  last: lastTerm(log),
  size: log.length,
});
type Summary = ReturnType<typeof summarize>;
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

const raftDiskWithSummaries = (constants: Constants) => {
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

type Spec = ReturnType<typeof raftDiskWithSummaries>;
type State = Read<Spec["state"]>;
type Queue = State["proof"]["queue"][ServerId];

// All parts use these helpers.

const isSame = (one: Log[number], other: Log[number]) => one.term === other.term && one.value === other.value;
const hasVoted = (s: State, t: number, c: ServerId, voter: ServerId) => s.sent[t].candidate[c].votes.has(voter);
const isDecided = (s: State, t: number, k: number) => s.proof.term[t].decided[k] >= 0;
/** The leader of a later term `u` inherited nothing from the terms in between. */
const isNext = (s: State, t: number, u: number) => {
  const { inherited } = s.proof.term[u];
  return t < u && isLed(s, u) && (inherited < 0 || s.sent[u].log[inherited].term <= t);
};
type Servers = (j: ServerId) => boolean;

const createQuantifiers = ({ state }: Spec, constants: Constants) => {
  const Server = state.server.keys;
  const Term = state.sent.keys;
  const Position = range(-1, constants.entries - 1);
  const founders = Server.values.slice(0, constants.voters);
  const votersAt =
    (log: Log, p: number): Servers =>
    (j) =>
      p >= 0 ? log[p].voters.includes(j) : founders.includes(j);
  const votersOf =
    (log: Log): Servers =>
    (j) =>
      (log.length > 0 ? log[log.length - 1].voters : founders).includes(j);
  const { changesOnApply = false } = constants;
  /** A *seat* is the position of the entry that names the voters in force. */
  const seatOf = ({ log, appliedIndex }: Memory) => (changesOnApply ? appliedIndex : log.length) - 1;
  const electionSeat = (s: State, t: number) => (changesOnApply ? s.proof.term[t].electedWith : s.proof.term[t].inherited);
  const decisionSeat = (s: State, t: number, k: number) => s.proof.term[t].decidedWith[k];
  const anchorOf = (s: State, t: number, p: number) => (changesOnApply ? p : s.proof.term[t].marks[p].anchor);
  /** Whether a log has the anchor that the log of term `t` has at position `p`. */
  const hasAnchor = (s: State, log: Log, t: number, p: number) =>
    anchorOf(s, t, p) < 0 || has(log, anchorOf(s, t, p), s.sent[t].log[anchorOf(s, t, p)].term);
  const votersFor = ({ log, appliedIndex }: Memory): Servers =>
    changesOnApply ? (j) => (appliedIndex > 0 ? log[appliedIndex - 1].voters : founders).includes(j) : votersOf(log);
  const isMajority = (votes: Servers, isFor: Servers) => {
    let margin = 0;
    for (const j of Server) if (votes(j)) margin += isFor(j) ? 1 : -1;
    return margin > 0;
  };
  const eachServer = (holds: (s: State, me: Memory, i: ServerId) => boolean) => (s: State) =>
    Server.every((i) => holds(s, s.server[i], i));
  const eachQueue = (holds: (queue: Queue, me: Memory) => boolean) => eachServer((s, me, i) => holds(s.proof.queue[i], me));
  type Equality = (one: Summary, other: Summary) => boolean;
  return {
    Server,
    Term,
    Position,
    isMajority,
    votersAt,
    votersOf,
    votersFor,
    seatOf,
    electionSeat,
    decisionSeat,
    anchorOf,
    hasAnchor,
    electorateOf: (s: State, t: number) => votersAt(s.sent[t].log, electionSeat(s, t)),
    areEqual: (one: Servers, other: Servers) => Server.every((j) => one(j) === other(j)),
    areNear: (one: Servers, other: Servers) =>
      Server.every((i) => Server.every((j) => i === j || one(i) === other(i) || one(j) === other(j))),
    /** Ranges over the prefixes of each term's log, by their last positions. */
    eachPrefix: (holds: (s: State, log: Log, t: number, p: number) => boolean) => (s: State) =>
      Term.every((t) => Position.every((p) => p >= s.sent[t].log.length || holds(s, s.sent[t].log, t, p))),
    /** A candidate has enough votes, and may become the leader in its next step. */
    isWinner: (s: State, c: ServerId) =>
      s.server[c].role === "candidate" && isMajority(votersFor(s.server[c]), (j) => hasVoted(s, s.server[c].currentTerm, c, j)),
    eachServer,
    eachQueue,
    eachTerm: (holds: (s: State, sent: Sent, t: number) => boolean) => (s: State) => Term.every((t) => holds(s, s.sent[t], t)),
    eachWrite: (holds: (s: State, write: Memory["writes"][number], change: Queue[number], i: ServerId) => boolean) =>
      eachServer((s, me, i) => me.writes.every((write, k) => holds(s, write, s.proof.queue[i][k], i))),
    startsAtDisk: (equal: Equality) =>
      eachQueue((queue, me) =>
        queue.length === 0 ? equal(summarize(me.disk), summarize(me)) : equal(summarize(me.disk), queue[0].before),
      ),
    // With `q !== k + 1`, the prover would eliminate `q`, and then not try other lemmas at that position.
    isLinked: (equal: Equality) =>
      eachQueue((queue) =>
        queue.every((one, k) => queue.every((next, q) => q <= k || q > k + 1 || equal(one.after, next.before))),
      ),
    endsAtMemory: (equal: Equality) =>
      eachQueue((queue, me) => queue.every(({ after }, k) => k + 1 < queue.length || equal(after, summarize(me)))),
  };
};

// 1. Votes.

const createElectionLemmas = (model: Spec, constants: Constants) => {
  const { terms, lag } = constants;
  const {
    Server,
    isMajority,
    isWinner,
    electorateOf,
    eachServer,
    eachQueue,
    eachTerm,
    eachWrite,
    startsAtDisk,
    isLinked,
    endsAtMemory,
  } = createQuantifiers(model, constants);
  const isSameVote = (one: Summary, other: Summary) => one.term === other.term && one.vote === other.vote;
  const hasReached = ({ currentTerm, votedFor }: Disk, term: number, vote: ServerId | null) =>
    currentTerm > term || (currentTerm === term && (vote === null || votedFor !== null));
  return {
    /** The ghost queue has one item for each pending write. */
    queueLength: eachQueue((queue, me) => queue.length === me.writes.length && queue.length <= lag),

    /** The disk has the term and vote that the memory had before the first pending write. */
    voteHead: startsAtDisk(isSameVote),

    /** Each write starts from the term and vote that the previous one left. */
    voteLinks: isLinked(isSameVote),

    /** The last write leaves the memory's term and vote. */
    voteTail: endsAtMemory(isSameVote),

    /** A write keeps the term and vote, raises the term, casts the term's first vote, or records its leader. */
    voteSteps: eachWrite((s, write, { before, after }, i) => {
      if (after.term < 1) return false;
      if (write.type !== "Vote") return isSameVote(before, after);
      return (
        after.term === write.currentTerm &&
        after.vote === write.votedFor &&
        (before.term < after.term ||
          (before.term === after.term &&
            after.vote !== null &&
            after.vote !== i &&
            (before.vote === null || s.sent[after.term].leaders.has(after.vote)))) &&
        (after.vote === null || after.vote === i || hasVoted(s, after.term, after.vote, after.vote))
      );
    }),

    /** No pending term or vote is ahead of the memory. */
    queueIsBehind: eachQueue((queue, me) => queue.every(({ after }) => hasReached(me, after.term, after.vote))),

    /** The disk's term and vote are not ahead of the memory. */
    diskIsBehind: eachServer((_s, me) => hasReached(me, me.disk.currentTerm, me.disk.votedFor)),

    /** A vote was asked for, and stays on the voter's disk until a later term replaces it. */
    voteIsOnDisk: eachTerm((s, _sent, t) =>
      Server.every((c) =>
        Server.every((j) => !hasVoted(s, t, c, j) || (hasReached(s.server[j].disk, t, c) && hasVoted(s, t, c, c))),
      ),
    ),

    /** A server votes for at most one candidate in a term that has no leader. */
    oneVote: eachTerm(
      (s, _sent, t) =>
        isLed(s, t) ||
        Server.every((c) =>
          Server.every((rival) => Server.every((j) => c === rival || !hasVoted(s, t, c, j) || !hasVoted(s, t, rival, j))),
        ),
    ),

    /** A leader's electors are a majority of the voters that it inherited. */
    leaderWasElected: eachTerm(
      (s, _sent, t) => !isLed(s, t) || isMajority(electorateOf(s, t), (j) => s.proof.term[t].electors[j]),
    ),

    /** An elector's vote is on its disk. */
    electorHasTerm: eachTerm((s, _sent, t) =>
      Server.every((j) => !s.proof.term[t].electors[j] || hasReached(s.server[j].disk, t, j)),
    ),

    /** An elector votes for nobody else. */
    electorIsLoyal: eachTerm((s, sent, t) =>
      Server.every((j) => Server.every((c) => !s.proof.term[t].electors[j] || !hasVoted(s, t, c, j) || sent.leaders.has(c))),
    ),

    /** A winner has its own vote on disk, even if it is not a voter. */
    winnerHasAsked: eachServer((s, me, i) => !isWinner(s, i) || hasVoted(s, me.currentTerm, i, i)),

    /** So has a leader. */
    leaderHasAsked: eachTerm((s, sent, t) => sent.leaders.every((i) => hasVoted(s, t, i, i))),

    /** A leader's disk has reached its term, so it never campaigns in that term again. */
    leaderHasTerm: eachTerm((s, sent, t) => sent.leaders.every((i) => s.server[i].disk.currentTerm >= t)),

    /** Candidates and leaders have voted for themselves, and a candidate has not led its term yet. */
    roles: eachServer(
      (s, { role, currentTerm: t, votedFor }, i) =>
        role === "follower" || (t >= 1 && t <= terms && votedFor === i && s.sent[t].leaders.has(i) === (role === "leader")),
    ),
  };
};

// 2. Logs.

const leavesNoGap = ({ writes, disk }: Memory) => {
  if (writes.length === 0) return true;
  const next = writes[0];
  if (next.type === "Vote") return true;
  const start = next.type === "Entries" ? next.prevLogIndex : next.index - 1;
  return disk.currentTerm >= 1 && start >= 0 && start <= disk.log.length;
};

const createLogLemmas = (model: Spec, constants: Constants) => {
  const { Server, Term, isWinner, eachServer, eachTerm, eachWrite, startsAtDisk, isLinked, endsAtMemory } = createQuantifiers(
    model,
    constants,
  );
  const isSameLog = (one: Summary, other: Summary) => one.last === other.last && one.size === other.size;
  const isEmpty = (sent: Sent) => sent.log.length === 0 && sent.commitIndex === 0;
  /** Many derivations need these ranges, and are faster without those of the other types. */
  const isWithin = (log: Log, t: number) =>
    log.length >= 0 &&
    log.length <= constants.entries &&
    t <= constants.terms &&
    log.every(({ term }) => term >= 1 && term <= t);
  const isRooted = (s: State, log: Log) => log.every(({ term }, k) => has(s.sent[term].log, k, term));
  /** Two logs match if they are the same up to any position at which their terms are. */
  const match = (one: Log, other: Log) =>
    one.every(({ term }, k) => !has(other, k, term) || one.every((entry, q) => q > k || isSame(entry, other[q])));
  const isPrefix = (s: State, log: Log) => {
    if (log.length === 0) return true;
    const whole = s.sent[log[log.length - 1].term].log;
    return log.length <= whole.length && log.every(({ term }, k) => term === whole[k].term);
  };
  /** The log with this summary has the first `count` entries of its server's current leader. */
  const covers = (s: State, { term, last, size }: Summary, count: number) =>
    count === 0 || (count <= size && s.sent[last].log[count - 1].term === s.sent[term].log[count - 1].term);
  /** A copy is a pending write of the leader's entries from `start` up to `end`. */
  const eachCopy = (holds: (s: State, change: Queue[number], start: number, end: number) => boolean) =>
    eachWrite(
      (s, write, change) => write.type !== "Entries" || holds(s, change, write.prevLogIndex, write.prevLogIndex + write.count),
    );
  return {
    /** A term without a leader has sent no entries and committed none. */
    unledIsEmpty: eachTerm((s, sent, t) => isLed(s, t) || isEmpty(sent)),

    /** The term of a winning candidate has no leader yet. */
    winnerIsFirst: eachServer((s, me, i) => !isWinner(s, i) || !isLed(s, me.currentTerm)),

    /** So a new leader replaces nothing that was sent. */
    winnerHasNotSent: eachServer((s, me, i) => !isWinner(s, i) || isEmpty(s.sent[me.currentTerm])),

    /** A leader's log and commit index are those of its term. */
    leaderHasSent: eachServer((s, me) => {
      if (me.role !== "leader") return true;
      const { log, commitIndex } = s.sent[me.currentTerm];
      return (
        me.commitIndex === commitIndex && me.log.length === log.length && me.log.every((entry, k) => isSame(entry, log[k]))
      );
    }),

    /** A term's log has no entry of a later term. */
    sentWithin: eachTerm((_s, sent, t) => isWithin(sent.log, t)),

    /** A log in memory has no entry of a later term than the server's. */
    memoryWithin: eachServer((_s, me) => isWithin(me.log, me.currentTerm)),

    /** A log on disk has no entry of a later term than the disk's. */
    diskWithin: eachServer((_s, me) => isWithin(me.disk.log, me.disk.currentTerm)),

    /** Each entry of a term's log is at the same position in the log of the term that created it. */
    sentRooted: eachTerm((s, sent) => isRooted(s, sent.log)),

    /** So is each entry in memory. */
    memoryRooted: eachServer((s, me) => isRooted(s, me.log)),

    /** So is each entry on disk. */
    diskRooted: eachServer((s, me) => isRooted(s, me.disk.log)),

    /** The logs of any two terms match. */
    sentMatches: eachTerm((s, sent) => Term.every((u) => match(sent.log, s.sent[u].log))),

    /** A log in memory matches that of every term. */
    memoryMatches: eachServer((s, me) => Term.every((u) => match(me.log, s.sent[u].log))),

    /** A log on disk matches that of every term. */
    diskMatches: eachServer((s, me) => Term.every((u) => match(me.disk.log, s.sent[u].log))),

    /** Any two logs in memory match. */
    memoriesMatch: eachServer((s, me) => Server.every((j) => match(me.log, s.server[j].log))),

    /** A log on disk matches every log in memory. */
    diskMatchesMemory: eachServer((s, me) => Server.every((j) => match(me.disk.log, s.server[j].log))),

    /** A log in memory is a prefix of the log of its last entry's term. */
    memoryIsPrefix: eachServer((s, me) => isPrefix(s, me.log)),

    /** So is a log on disk. */
    diskIsPrefix: eachServer((s, me) => isPrefix(s, me.disk.log)),

    /** This says nothing new. It shows the solver the position after a log's end, so that it sees that a copy leaves no gap. */
    nextEntry: eachServer((s, me) =>
      [me, me.disk].every(
        ({ currentTerm: t, log }) => t <= 0 || log.length >= s.sent[t].log.length || s.sent[t].log[log.length].term >= 1,
      ),
    ),

    /** The disk has the log that the memory had before the first pending write. */
    logHead: startsAtDisk(isSameLog),

    /** Each write starts from the log that the previous one left. */
    logLinks: isLinked(isSameLog),

    /** The last write leaves the memory's log. */
    logTail: endsAtMemory(isSameLog),

    /** Writing a term or a vote leaves the log as it is. */
    voteKeepsLog: eachWrite((_s, write, { before, after }) => write.type !== "Vote" || isSameLog(before, after)),

    /** A truncation starts at an entry that conflicts with the leader's. */
    cutConflicts: eachWrite((s, write, { before: { term, last, size }, after }) => {
      if (write.type !== "Truncate") return true;
      const k = after.size;
      if (k !== write.index - 1 || k >= size || term < 1 || last < 1) return false;
      const [own, leaders] = [s.sent[last].log, s.sent[term].log];
      return (
        size <= own.length &&
        k < leaders.length &&
        own[k].term !== leaders[k].term &&
        after.last === (k === 0 ? 0 : own[k - 1].term)
      );
    }),

    /** The entries of a copy were sent, and so was the log that it changes. */
    copyWasSent: eachCopy(
      (s, { before: { term, last, size } }, _start, end) =>
        term >= 1 && end <= s.sent[term].log.length && (size === 0 || (last >= 1 && size <= s.sent[last].log.length)),
    ),

    /** The log already has the leader's entries before those of the copy. */
    copyFits: eachCopy((s, { before }, start) => covers(s, before, start)),

    /** So the next write starts within the log on disk. The theorem of validity relies on this. */
    writeLeavesNoGap: eachServer((_s, me) => leavesNoGap(me)),

    /** A copy changes nothing if the log has its entries. Otherwise the log then ends with them. */
    copyResult: eachCopy((s, { before, after }, _start, end) =>
      covers(s, before, end)
        ? isSameLog(before, after)
        : after.size === end && after.last === s.sent[before.term].log[end - 1].term,
    ),
  };
};

// 3. Voters.

const createVoterLemmas = (model: Spec, constants: Constants) => {
  const helpers = createQuantifiers(model, constants);
  const { Server, Term, Position, votersAt, votersOf, electorateOf, areEqual, areNear, eachServer, eachTerm, eachPrefix } =
    helpers;
  const { votersFor, seatOf, electionSeat, decisionSeat, anchorOf, hasAnchor } = helpers;
  const onAppend = (holds: (s: State) => boolean) => when(!constants.changesOnApply, holds);
  const onApply = (holds: (s: State) => boolean) => when(constants.changesOnApply === true, holds);
  const isCommitted = (s: State, k: number, t: number) => k < 0 || Term.some((u) => u <= t && k < s.sent[u].commitIndex);
  const isNearUpTo = (log: Log, p: number, end: number) =>
    Position.every((q) => q < p || q > end || areNear(votersAt(log, q), votersAt(log, p)));
  const isGradual = (log: Log) => log.every((_entry, k) => areNear(votersAt(log, k - 1), (j) => log[k].voters.includes(j)));
  const isRooted = (s: State, log: Log) =>
    log.every(({ term, voters }, k) => Server.every((j) => voters.includes(j) === s.sent[term].log[k].voters.includes(j)));
  const ownAnchor = (s: State, log: Log) => anchorOf(s, homeOf(log), log.length - 1);
  return {
    /** An entry of a term's log names the voters that it was created with. */
    sentVoters: eachTerm((s, sent) => isRooted(s, sent.log)),

    /** So does an entry in memory. */
    memoryVoters: eachServer((s, me) => isRooted(s, me.log)),

    /** So does an entry on disk. */
    diskVoters: eachServer((s, me) => isRooted(s, me.disk.log)),

    /** So a log in memory has the voters of the term's log that it is a prefix of. */
    homeVoters: eachServer((s, { log }) =>
      log.every(({ voters }, k) => Server.every((j) => voters.includes(j) === s.sent[homeOf(log)].log[k].voters.includes(j))),
    ),

    /** And a leader has the voters of its term's log. */
    leaderVoters: eachServer(
      (s, { role, log, currentTerm: t }) =>
        role !== "leader" ||
        log.every(({ voters }, k) => Server.every((j) => voters.includes(j) === s.sent[t].log[k].voters.includes(j))),
    ),

    /** A candidate has no entry of its term. */
    candidateLogIsOld: eachServer((_s, me) => me.role !== "candidate" || me.log.every(({ term }) => term < me.currentTerm)),

    /** A leader inherited exactly the entries of earlier terms. */
    inheritedIsOld: eachTerm((s, { log }, t) => {
      const { inherited } = s.proof.term[t];
      return inherited >= -1 && inherited < log.length && log.every(({ term }, k) => term < t === k <= inherited);
    }),

    /** The leader that made a change had committed its anchor. */
    anchorIsDecided: onAppend(
      eachPrefix((s, log, t, p) => {
        const { change, anchor } = s.proof.term[t].marks[p];
        if (anchor < 0) return anchor === -1 && change === -1;
        return (
          anchor < change && change <= p && log[anchor].term === log[change].term && isDecided(s, log[anchor].term, anchor)
        );
      }),
    ),

    /** The voters have been the same since the last change. */
    sameSinceChange: onAppend(
      eachPrefix((s, log, t, p) =>
        Position.every((q) => q < s.proof.term[t].marks[p].change || q > p || areEqual(votersAt(log, q), votersAt(log, p))),
      ),
    ),

    /** Since the anchor they have been near. */
    nearSinceAnchor: onAppend(
      eachPrefix((s, log, t, p) =>
        Position.every((q) => q < anchorOf(s, t, p) || q > p || areNear(votersAt(log, q), votersAt(log, p))),
      ),
    ),

    /** If a log shares a position after its last change with another, after that one's anchor, their voters are near. */
    sharedIsNear: onAppend(
      eachPrefix((s, log, t, p) =>
        eachPrefix((_s, other, u, q) =>
          Position.every(
            (k) =>
              k < s.proof.term[t].marks[p].change ||
              k > p ||
              k < anchorOf(s, u, q) ||
              k > q ||
              (k >= 0 && log[k].term !== other[k].term) ||
              areNear(votersAt(log, p), votersAt(other, q)),
          ),
        )(s),
      ),
    ),

    /** Two logs with entries of one term have the earlier of them in common. */
    termIsShared: onAppend(
      eachTerm((s, { log }) =>
        Term.every((u) =>
          log.every(({ term }, k) =>
            s.sent[u].log.every((later, q) => q < k || later.term !== term || s.sent[u].log[k].term === term),
          ),
        ),
      ),
    ),

    /** Two logs that have each other's anchors have near voters. This is the heart of changing the voters. */
    anchoredIsNear: onAppend(
      eachPrefix((s, log, t, p) =>
        eachPrefix(
          (_s, other, u, q) =>
            anchorOf(s, t, p) > q ||
            anchorOf(s, u, q) > p ||
            !hasAnchor(s, other, t, p) ||
            !hasAnchor(s, log, u, q) ||
            areNear(votersAt(log, p), votersAt(other, q)),
        )(s),
      ),
    ),

    /** The same, for the log before any entry and the log with which a leader was elected. */
    priorIsNear: onAppend(
      eachTerm((s, { log }, t) =>
        log.every((_entry, k) =>
          Term.every((u) => {
            const [p, q] = [k - 1, electionSeat(s, u)];
            return (
              anchorOf(s, t, p) > q ||
              anchorOf(s, u, q) > p ||
              !hasAnchor(s, s.sent[u].log, t, p) ||
              !hasAnchor(s, log, u, q) ||
              areNear(votersAt(log, p), electorateOf(s, u))
            );
          }),
        ),
      ),
    ),

    /** Every leader since an anchor's term has it. */
    anchorInLeaders: onAppend(
      eachPrefix((s, log, t, p) =>
        Term.every(
          (u) => anchorOf(s, t, p) < 0 || u < log[anchorOf(s, t, p)].term || !isLed(s, u) || hasAnchor(s, s.sent[u].log, t, p),
        ),
      ),
    ),

    /** So a leader and the next have each other's anchors. */
    nextIsAnchored: onAppend(
      eachTerm((s, { log }, t) =>
        Term.every((u) => {
          const [p, q] = [log.length - 1, s.proof.term[u].inherited];
          return (
            !isLed(s, t) ||
            !isNext(s, t, u) ||
            (anchorOf(s, t, p) <= q && hasAnchor(s, s.sent[u].log, t, p) && hasAnchor(s, log, u, q))
          );
        }),
      ),
    ),

    /** The voters that elect the next leader are near to the latest voters of this one. */
    nextIsNear: onAppend(
      eachTerm((s, { log }, t) =>
        Term.every((u) => !isLed(s, t) || !isNext(s, t, u) || areNear(votersOf(log), electorateOf(s, u))),
      ),
    ),

    /** The same, for the log in the leader's memory. */
    leaderIsNear: eachServer((s, me) =>
      Term.every((u) => me.role !== "leader" || !isNext(s, me.currentTerm, u) || areNear(votersFor(me), electorateOf(s, u))),
    ),

    /** A leader since the last term of a log in memory has that log's anchor. */
    ownAnchorInLeaders: onAppend(
      eachServer((s, { log }) =>
        Term.every(
          (t) =>
            ownAnchor(s, log) < 0 ||
            !isLed(s, t) ||
            lastTerm(log) > t ||
            (ownAnchor(s, log) < log.length && has(s.sent[t].log, ownAnchor(s, log), log[ownAnchor(s, log)].term)),
        ),
      ),
    ),

    /** This is the next lemma, for the term's log that the one in memory is a prefix of. */
    homeIsNear: onAppend(
      eachPrefix((s, other, t, p) =>
        Server.every((c) => {
          const { log } = s.server[c];
          return (
            log.length === 0 ||
            !isLed(s, t) ||
            lastTerm(log) > t ||
            ownAnchor(s, log) > p ||
            !hasAnchor(s, log, t, p) ||
            areNear((j) => s.sent[log[log.length - 1].term].log[log.length - 1].voters.includes(j), votersAt(other, p))
          );
        }),
      ),
    ),

    /** A log without an anchor has the first voters. */
    unanchoredIsFirst: onAppend(
      eachPrefix((s, log, t, p) => anchorOf(s, t, p) >= 0 || areEqual(votersAt(log, p), votersAt(log, -1))),
    ),

    /** So that log's voters are near to those of a long enough prefix of the leader's log, if it has that prefix's anchor. */
    memoryIsNear: onAppend(
      eachPrefix((s, other, t, p) =>
        Server.every((c) => {
          const { log } = s.server[c];
          return (
            !isLed(s, t) ||
            lastTerm(log) > t ||
            ownAnchor(s, log) > p ||
            !hasAnchor(s, log, t, p) ||
            areNear(votersOf(log), votersAt(other, p))
          );
        }),
      ),
    ),

    /** The anchor of a leader's voters is committed. */
    anchorIsCommitted: eachServer(
      (s, me) => me.role !== "leader" || isCommitted(s, anchorOf(s, me.currentTerm, seatOf(me)), me.currentTerm),
    ),

    /** So is every other anchor in a term's log. */
    anchorsAreCommitted: onAppend(eachPrefix((s, _log, t, p) => isCommitted(s, anchorOf(s, t, p), t))),

    /** That of the voters who elected it was committed in an earlier term. */
    electionAnchorIsCommitted: eachTerm((s, _sent, t) => isCommitted(s, anchorOf(s, t, electionSeat(s, t)), t - 1)),

    /** Neighbouring entries of a term's log have near voters. */
    sentIsGradual: onApply(eachTerm((_s, { log }) => isGradual(log))),

    /** So have those in memory. */
    memoryIsGradual: onApply(eachServer((_s, { log }) => isGradual(log))),

    /** From its seat on, all voters in the log of a candidate or leader are near to each other. */
    seatIsRecent: onApply(
      eachServer((_s, me) =>
        Position.every((p) => me.role === "follower" || p < seatOf(me) || isNearUpTo(me.log, p, me.log.length - 1)),
      ),
    ),

    /** In particular they are near to those in force. */
    ownSeatIsRecent: onApply(
      eachServer((_s, me) =>
        me.log.every(
          ({ voters }, q) => me.role === "follower" || q < seatOf(me) || areNear((j) => voters.includes(j), votersFor(me)),
        ),
      ),
    ),

    /** The seats of elections and decisions were in the log. */
    seatsAreInLog: onApply(
      eachTerm(
        (s, { log }, t) =>
          electionSeat(s, t) >= -1 &&
          electionSeat(s, t) <= s.proof.term[t].inherited &&
          Position.every((k) => decisionSeat(s, t, k) >= -1 && decisionSeat(s, t, k) < log.length),
      ),
    ),

    /** The voters at an election were near to all later ones in the winner's log. */
    electionWasRecent: onApply(eachTerm((s, { log }, t) => isNearUpTo(log, electionSeat(s, t), s.proof.term[t].inherited))),

    /** The voters at a decision were near to all later ones up to the decided entry. */
    decisionWasRecent: onApply(
      eachTerm((s, { log }, t) => log.every((_entry, k) => !isDecided(s, t, k) || isNearUpTo(log, decisionSeat(s, t, k), k))),
    ),

    /** While a server leads, no term between its own and a next one decides anything. */
    noDecisionBetween: onApply(
      eachServer((s, { role, currentTerm: t }) =>
        Term.every((u) =>
          Term.every((w) =>
            Position.every((k) => role !== "leader" || !isNext(s, t, u) || w <= t || w >= u || !isDecided(s, w, k)),
          ),
        ),
      ),
    ),

    /** So it has the seat of the next election. */
    leaderHasNextSeat: onApply(
      eachServer((s, { role, log, currentTerm: t }) =>
        Term.every((u) => role !== "leader" || !isNext(s, t, u) || hasAnchor(s, log, u, electionSeat(s, u))),
      ),
    ),

    /** A candidate or leader that has the seat of an election, which it has no entries of, has near voters. */
    seatedIsNear: onApply(
      eachServer((s, me) =>
        Term.every(
          (u) =>
            me.role === "follower" ||
            u < me.currentTerm ||
            !isLed(s, u) ||
            (seatOf(me) >= 0 && me.log[seatOf(me)].term >= u) ||
            !hasAnchor(s, me.log, u, electionSeat(s, u)) ||
            areNear(votersFor(me), electorateOf(s, u)),
        ),
      ),
    ),
  };
};

// 4. Commits.

const createCommitLemmas = (model: Spec, constants: Constants) => {
  const { terms } = constants;
  const {
    Server,
    Term,
    Position,
    isMajority,
    isWinner,
    votersAt,
    electorateOf,
    areNear,
    eachServer,
    eachQueue,
    eachTerm,
    eachWrite,
    votersFor,
    electionSeat,
    decisionSeat,
    anchorOf,
    hasAnchor,
  } = createQuantifiers(model, constants);
  const { changesOnApply = false } = constants;
  const Index = model.state.sent.values.fields.commitIndex;
  const isSorted = (log: Log) => log.every((entry, k) => log.every((earlier, q) => q > k || earlier.term <= entry.term));
  /** A request for votes describes a log that is at least as up to date as one with this last term and size. */
  const isAtLeast = (request: Sent["candidate"][ServerId], last: number, size: number) =>
    request.lastLogTerm > last || (request.lastLogTerm === last && request.lastLogIndex >= size);
  /** Ranges over the entries that the leader of term `t` has created. */
  const eachOwnEntry = (holds: (s: State, t: number, k: number) => boolean) =>
    eachTerm((s, sent, t) => sent.log.every(({ term }, k) => term !== t || holds(s, t, k)));
  const hasAcknowledged = (s: State, j: ServerId, t: number, k: number) => s.sent[t].acknowledged[j] > k;
  const eachEntry = (holds: (s: State, t: number, k: number, term: number) => boolean) =>
    eachTerm((s, sent, t) => sent.log.every(({ term }, k) => holds(s, t, k, term)));
  /** A leader does not acknowledge the entries that it inherited. */
  const hasStored = (s: State, j: ServerId, t: number, k: number) =>
    hasAcknowledged(s, j, t, k) || (s.sent[t].leaders.has(j) && k <= s.proof.term[t].inherited);
  const lostIn = (s: State, t: number, k: number) => s.proof.term[t].lostIn[k];
  /** Ranges over the entries that the leader of `t` has created and that of `u` has lost. Position `p` is the one before. */
  const eachLoss = (holds: (s: State, t: number, k: number, p: number, u: number) => boolean) =>
    when(
      !changesOnApply,
      eachOwnEntry((s, t, k) => lostIn(s, t, k) > terms || holds(s, t, k, k - 1, lostIn(s, t, k))),
    );
  const isAsking = (s: State, c: ServerId) => s.server[c].role === "candidate" && hasVoted(s, s.server[c].currentTerm, c, c);
  /** Some leader up to term `t` has itself committed this index or a later one. */
  const hasSource = (s: State, t: number, index: number) =>
    Term.some((u) => {
      const { commitIndex } = s.sent[u];
      return u <= t && commitIndex > 0 && isDecided(s, u, commitIndex - 1) && commitIndex >= index;
    });
  const eachAppliedEntry = (holds: (s: State, me: Memory, entry: Log[number], k: number) => boolean) =>
    eachServer((s, me) =>
      me.log.every((entry, k) => (k >= me.commitIndex && (!changesOnApply || k >= me.appliedIndex)) || holds(s, me, entry, k)),
    );
  return {
    /** Terms never fall along a log in memory. */
    memoryIsSorted: eachServer((_s, me) => isSorted(me.log)),

    /** Terms never fall along a log on disk. */
    diskIsSorted: eachServer((_s, me) => isSorted(me.disk.log)),

    /** Terms never fall along a term's log. */
    sentIsSorted: eachTerm((_s, sent) => isSorted(sent.log)),

    /** A candidate writes nothing after its own vote. */
    candidateWaits: eachQueue(
      (queue, me) =>
        me.role !== "candidate" || queue.every(({ after }, k) => k + 1 === queue.length || after.term < me.currentTerm),
    ),

    /** A candidate's request describes the log that it has now. */
    requestIsTrue: eachServer((s, me, i) => {
      if (me.role !== "candidate" || !hasVoted(s, me.currentTerm, i, i)) return true;
      const { lastLogIndex, lastLogTerm } = s.sent[me.currentTerm].candidate[i];
      return lastLogIndex === me.log.length && lastLogTerm === lastTerm(me.log);
    }),

    /** A pending vote is for a log as up to date as the one that the voter's disk will have by then. */
    voteIsUpToDate: eachWrite(
      (s, write, { before }, i) =>
        write.type !== "Vote" ||
        write.votedFor === null ||
        write.votedFor === i ||
        s.sent[write.currentTerm].leaders.has(write.votedFor) ||
        isAtLeast(s.sent[write.currentTerm].candidate[write.votedFor], before.last, before.size),
    ),

    /** A server acknowledges only entries that were sent, and only once its disk has reached their leader's term. */
    ackIsPast: eachTerm((s, { log, acknowledged }, t) =>
      Server.every((j) => acknowledged[j] <= log.length && (acknowledged[j] === 0 || s.server[j].disk.currentTerm >= t)),
    ),

    /** A candidate that has asked for votes has no pending writes. */
    candidateIsSynced: eachServer((s, me, i) => !isAsking(s, i) || me.writes.length === 0),

    /** So its log is on its disk. */
    candidateIsOnDisk: eachServer(
      (s, { log, disk }, i) =>
        !isAsking(s, i) || (log.length === disk.log.length && log.every(({ term }, k) => disk.log[k].term === term)),
    ),

    /** The leaders before `lostIn` have the entry. */
    keptUntilLost: eachEntry((s, t, k, term) =>
      Term.every((u) => u <= t || u >= lostIn(s, t, k) || !isLed(s, u) || has(s.sent[u].log, k, term)),
    ),

    /** The leader of `lostIn` lacks it. */
    lostIsLost: eachEntry((s, t, k, term) => {
      const u = lostIn(s, t, k);
      return u > terms || (u > t && isLed(s, u) && !has(s.sent[u].log, k, term));
    }),

    /** Until an entry is lost, a server that has stored it has it on disk. */
    keptOnDisks: eachEntry((s, t, k, term) =>
      Server.every(
        (j) => !hasStored(s, j, t, k) || s.server[j].disk.currentTerm >= lostIn(s, t, k) || has(s.server[j].disk.log, k, term),
      ),
    ),

    /** Up to that entry, its disk has no conflict with its current leader. */
    keptStaysOnDisks: eachEntry((s, t, k) =>
      Server.every((j) => {
        const { log, currentTerm } = s.server[j].disk;
        return (
          !hasStored(s, j, t, k) ||
          currentTerm >= lostIn(s, t, k) ||
          (k < log.length && s.sent[currentTerm].log.every(({ term }, q) => q > k || has(log, q, term)))
        );
      }),
    ),

    /** It votes only for logs that are as up to date as the entry. */
    keptInRequests: eachOwnEntry((s, t, k) =>
      Server.every((j) =>
        Term.every((u) =>
          Server.every(
            (c) =>
              !hasAcknowledged(s, j, t, k) ||
              u <= t ||
              u >= lostIn(s, t, k) ||
              !hasVoted(s, u, c, j) ||
              s.sent[u].leaders.has(c) ||
              isAtLeast(s.sent[u].candidate[c], t, k + 1),
          ),
        ),
      ),
    ),

    /** Such a log contains the entry. */
    keptInMemory: eachOwnEntry((s, t, k) =>
      Server.every((j) => {
        const { term, last, size } = summarize(s.server[j]);
        return term >= lostIn(s, t, k) || last < t || (last === t && size <= k) || has(s.server[j].log, k, t);
      }),
    ),

    /** So a candidate has the entries that its voters acknowledged. */
    keptByVoters: eachOwnEntry((s, t, k) =>
      Server.every((c) => {
        const { role, currentTerm: u, log } = s.server[c];
        return Server.every(
          (j) =>
            role !== "candidate" ||
            u <= t ||
            u >= lostIn(s, t, k) ||
            !hasVoted(s, u, c, j) ||
            !hasAcknowledged(s, j, t, k) ||
            has(log, k, t),
        );
      }),
    ),

    /** It also has those that it stored itself. */
    keptByCandidates: eachEntry((s, t, k, term) =>
      Server.every(
        (c) =>
          !isAsking(s, c) ||
          s.server[c].currentTerm >= lostIn(s, t, k) ||
          !hasStored(s, c, t, k) ||
          has(s.server[c].log, k, term),
      ),
    ),

    /** So no elector of the leader that lost an entry ever acknowledges it. */
    lostByElectors: eachOwnEntry((s, t, k) =>
      Server.every(
        (j) => lostIn(s, t, k) > terms || !s.proof.term[lostIn(s, t, k)].electors[j] || !hasAcknowledged(s, j, t, k),
      ),
    ),

    /** Nor does that leader store it. */
    lostByLeader: eachEntry((s, t, k) =>
      Server.every((j) => lostIn(s, t, k) > terms || !s.sent[lostIn(s, t, k)].leaders.has(j) || !hasStored(s, j, t, k)),
    ),

    /** That leader inherited nothing from the terms in between. */
    lostByNext: eachOwnEntry((s, t, k) => lostIn(s, t, k) > terms || isNext(s, t, lostIn(s, t, k))),

    /** No majority of voters that are near to that leader's acknowledges the entry. */
    lostByMajorities: eachOwnEntry((s, t, k) =>
      Server.every(
        (i) =>
          lostIn(s, t, k) > terms ||
          !areNear(votersFor(s.server[i]), electorateOf(s, lostIn(s, t, k))) ||
          !isMajority(votersFor(s.server[i]), (j) => hasAcknowledged(s, j, t, k)),
      ),
    ),

    /** That leader was elected, like any other. */
    lostByElection: eachOwnEntry(
      (s, t, k) =>
        lostIn(s, t, k) > terms ||
        isMajority(electorateOf(s, lostIn(s, t, k)), (j) => s.proof.term[lostIn(s, t, k)].electors[j]),
    ),

    /** Its electors overlap every majority of the entry's leader, which therefore cannot commit it. */
    leaderKeeps: eachOwnEntry((s, t, k) =>
      Server.every((i) => {
        const { role, currentTerm } = s.server[i];
        return (
          role !== "leader" ||
          currentTerm < t ||
          currentTerm > t ||
          !isMajority(votersFor(s.server[i]), (j) => hasAcknowledged(s, j, t, k)) ||
          lostIn(s, t, k) > terms
        );
      }),
    ),

    /** The log that lost an entry has the anchor of the log before that entry. */
    lossHasAnchor: eachLoss((s, t, _k, p, u) => anchorOf(s, t, p) <= electionSeat(s, u) && hasAnchor(s, s.sent[u].log, t, p)),

    /** The reverse holds too. */
    lossIsAnchored: eachLoss(
      (s, t, _k, p, u) => anchorOf(s, u, electionSeat(s, u)) <= p && hasAnchor(s, s.sent[t].log, u, electionSeat(s, u)),
    ),

    /** So their voters are near. */
    lossIsNear: eachLoss((s, t, _k, p, u) => areNear(votersAt(s.sent[t].log, p), electorateOf(s, u))),

    /** So its electors include at least half of the voters before the entry. */
    electorsBlockPriorVoters: eachLoss(
      (s, t, _k, p, u) => !isMajority(votersAt(s.sent[t].log, p), (j) => !s.proof.term[u].electors[j]),
    ),

    /** So no majority of the voters before a lost entry acknowledges it. That lets a sole voter commit alone. */
    lostByPriorVoters: eachLoss((s, t, k, p) => !isMajority(votersAt(s.sent[t].log, p), (j) => hasAcknowledged(s, j, t, k))),

    /** The voters of a decision are those before its entry, or later ones. */
    decisionSeatIsInLog: when(
      !changesOnApply,
      eachTerm((s, { log }, t) =>
        Position.every((k) => !isDecided(s, t, k) || (decisionSeat(s, t, k) >= k - 1 && decisionSeat(s, t, k) < log.length)),
      ),
    ),

    /** A decided entry is committed, and was in the log. */
    decidedIsInLog: eachTerm((s, sent, t) =>
      Position.every((k) => {
        const p = s.proof.term[t].decided[k];
        return p < 0 || (k >= 0 && k < sent.commitIndex && k <= p && p < sent.log.length);
      }),
    ),

    /** A committed position has a first decision, in that term or an earlier one. */
    commitHasFirst: eachTerm((s, sent, t) =>
      Position.every((k) => k < 0 || k >= sent.commitIndex || (s.proof.first[k].term >= 1 && s.proof.first[k].term <= t)),
    ),

    /** The anchor of that decision was committed already, so it comes before the position. */
    firstDecision: (s: State) =>
      Position.every((k) => {
        const { term: u, position: q } = s.proof.first[k];
        return (
          u === 0 || (q >= k && q < s.sent[u].commitIndex && isDecided(s, u, q) && anchorOf(s, u, decisionSeat(s, u, q)) < k)
        );
      }),

    /** So a winner has a committed entry if it has that anchor. */
    winnerHasFirst: eachServer((s, { log, currentTerm }, c) =>
      Position.every((k) => {
        const { term: u, position: q } = s.proof.first[k];
        return (
          k < 0 ||
          u < 1 ||
          u >= currentTerm ||
          !isWinner(s, c) ||
          !hasAnchor(s, log, u, decisionSeat(s, u, q)) ||
          has(log, k, s.sent[u].log[k].term)
        );
      }),
    ),

    /** A leader decides an entry of its own only when a majority has acknowledged it. */
    decidedByMajority: eachOwnEntry(
      (s, t, k) =>
        !isDecided(s, t, k) || isMajority(votersAt(s.sent[t].log, decisionSeat(s, t, k)), (j) => hasAcknowledged(s, j, t, k)),
    ),

    /** A leader decides an inherited entry only if all have stored it. */
    decidedByAll: eachEntry((s, t, k, term) => Server.every((j) => term === t || !isDecided(s, t, k) || hasStored(s, j, t, k))),

    /** A decided entry is never lost. This is the heart of the proof. */
    decidedIsKept: eachEntry((s, t, k) => !isDecided(s, t, k) || lostIn(s, t, k) > terms),

    /** So every later leader has it. */
    decidedInLeaders: eachEntry((s, t, k, term) =>
      Term.every((u) => !isDecided(s, t, k) || u <= t || !isLed(s, u) || has(s.sent[u].log, k, term)),
    ),

    /** A log that lacks a decided entry has no entry of a later term, and its anchor comes before that entry. */
    laggardIsBehind: when(
      !changesOnApply,
      eachOwnEntry((s, t, k) =>
        Server.every((c) => {
          const { log } = s.server[c];
          return !isDecided(s, t, k) || has(log, k, t) || (lastTerm(log) <= t && anchorOf(s, homeOf(log), log.length - 1) < k);
        }),
      ),
    ),

    /** A log that lacks a decided entry, but has the anchor of the voters that decided it, has near voters. */
    laggardIsNear: eachOwnEntry((s, t, k) =>
      Server.every((c) => {
        const [{ log, role }, p] = [s.server[c], decisionSeat(s, t, k)];
        return (
          !isDecided(s, t, k) ||
          role !== "candidate" ||
          has(log, k, t) ||
          !hasAnchor(s, log, t, p) ||
          areNear(votersFor(s.server[c]), votersAt(s.sent[t].log, p))
        );
      }),
    ),

    /** A winner with near voters has a vote from the majority that acknowledged the entry. */
    nearWinnerHas: eachOwnEntry((s, t, k) =>
      Server.every(
        (c) =>
          !isDecided(s, t, k) ||
          s.server[c].currentTerm <= t ||
          !isWinner(s, c) ||
          has(s.server[c].log, k, t) ||
          !areNear(votersFor(s.server[c]), votersAt(s.sent[t].log, decisionSeat(s, t, k))),
      ),
    ),

    /** So the laggard cannot win. Nor can it lack an entry that all have stored. */
    laggardLoses: eachEntry((s, t, k, term) =>
      Server.every((c) => {
        const { log, currentTerm } = s.server[c];
        return (
          !isDecided(s, t, k) ||
          currentTerm <= t ||
          has(log, k, term) ||
          !hasAnchor(s, log, t, decisionSeat(s, t, k)) ||
          !isWinner(s, c)
        );
      }),
    ),

    /** So a winner that has the committed entries before one has that one too. */
    winnerHasNext: eachEntry((s, t, k, term) =>
      Server.every((c) => {
        const { log, currentTerm } = s.server[c];
        const lacksEarlier = s.sent[t].log.some((entry, q) => q < k && !has(log, q, entry.term));
        return k >= s.sent[t].commitIndex || currentTerm <= t || !isWinner(s, c) || lacksEarlier || has(log, k, term);
      }),
    ),

    /** There is no first one that it lacks. `findIndex` gives the solver this induction. */
    winnerLacksNoFirst: eachServer((s, me, c) =>
      Term.every(
        (t) =>
          t >= me.currentTerm ||
          !isWinner(s, c) ||
          s.sent[t].log.findIndex(({ term }, k) => k < s.sent[t].commitIndex && !has(me.log, k, term)) < 0,
      ),
    ),

    /** A winner has all that earlier terms have committed. */
    commitInWinners: eachEntry((s, t, k, term) =>
      Server.every(
        (c) => k >= s.sent[t].commitIndex || s.server[c].currentTerm <= t || !isWinner(s, c) || has(s.server[c].log, k, term),
      ),
    ),

    /** If its term had a leader, it would have that leader's anchor. */
    rivalIsAnchored: eachServer(
      (s, { log, currentTerm: t }, c) => !isWinner(s, c) || !isLed(s, t) || hasAnchor(s, log, t, electionSeat(s, t)),
    ),

    /** And their voters would be near. */
    rivalIsNear: eachServer(
      (s, { currentTerm: t }, c) => !isWinner(s, c) || !isLed(s, t) || areNear(votersFor(s.server[c]), electorateOf(s, t)),
    ),

    /** A term's commit index lies within its log. */
    commitIsInLog: eachTerm((_s, sent) => sent.commitIndex >= 0 && sent.commitIndex <= sent.log.length),

    /** A commit index at an entry of its own term is not inherited. */
    ownCommitIsDecided: eachOwnEntry((s, t, k) => k + 1 !== s.sent[t].commitIndex || isDecided(s, t, k)),

    /** Every index that is committed up to some term has a source up to that term. */
    indexHasSource: eachTerm((s, sent, t) =>
      Index.every(
        (index) =>
          index === 0 ||
          (sent.commitIndex < index && Term.every((u) => u >= t || s.sent[u].commitIndex < index)) ||
          hasSource(s, t, index),
      ),
    ),

    /** In particular, each term's commit index has a source. */
    commitHasSource: eachTerm((s, sent, t) => sent.commitIndex === 0 || hasSource(s, t, sent.commitIndex)),

    /** Every later leader has all that a term has committed. */
    commitInLeaders: eachTerm((s, { log, commitIndex }, t) =>
      Term.every((u) => {
        const later = s.sent[u].log;
        return (
          u <= t ||
          !isLed(s, u) ||
          (commitIndex <= later.length && log.every((entry, k) => k >= commitIndex || isSame(entry, later[k])))
        );
      }),
    ),

    /** A server's commit index was reached in its term or an earlier one. After a restart, this needs `termOnDisk`. */
    appliedHasSource: eachServer(
      (s, me) => me.commitIndex === 0 || Term.some((u) => u <= me.currentTerm && s.sent[u].commitIndex >= me.commitIndex),
    ),

    /** A server has an entry at its commit index. */
    appliedIsInLog: eachServer(
      (_s, { log, commitIndex }) =>
        commitIndex === 0 || (commitIndex > 0 && commitIndex <= log.length && log[commitIndex - 1].term >= 1),
    ),

    /** It also has the change that it has applied. */
    changeIsInLog: eachServer(
      (_s, { log, appliedIndex }) =>
        appliedIndex === 0 ||
        (changesOnApply && appliedIndex > 0 && appliedIndex <= log.length && log[appliedIndex - 1].term >= 1),
    ),

    /** No term commits anything else where a server has applied an entry. */
    appliedAgrees: eachAppliedEntry((s, _me, { term }, k) =>
      Term.every((u) => k >= s.sent[u].commitIndex || s.sent[u].log[k].term === term),
    ),

    /** Each entry that a server applies was committed in its term or an earlier one. */
    appliedWasCommitted: eachAppliedEntry((s, me, entry, k) =>
      Term.some((u) => u <= me.currentTerm && k < s.sent[u].commitIndex && isSame(entry, s.sent[u].log[k])),
    ),

    /** So every leader that the server can still follow has that entry. */
    appliedInLeaders: eachAppliedEntry((s, me, entry, k) =>
      Term.every((u) => u < me.currentTerm || !isLed(s, u) || has(s.sent[u].log, k, entry.term)),
    ),

    /** No two terms commit different entries at one position. */
    commitsAgree: eachTerm((s, sent) =>
      sent.log.every((entry, k) =>
        Term.every((u) => k >= sent.commitIndex || k >= s.sent[u].commitIndex || isSame(entry, s.sent[u].log[k])),
      ),
    ),
  };
};

// 5. Reads.

const createReadLemmas = (model: Spec, constants: Constants) => {
  const { Server, Term, isMajority, votersFor, electorateOf, areNear, eachServer, eachTerm } = createQuantifiers(
    model,
    constants,
  );
  const electedAt = (s: State, t: number) => s.proof.term[t].readsBegun;
  const isConfirmed = (s: State, i: ServerId, read: number) => {
    const { role, currentTerm } = s.server[i];
    return role === "leader" && isMajority(votersFor(s.server[i]), (j) => j === i || s.sent[currentTerm].confirmed[j] >= read);
  };
  const ReadId = model.state.history.fields.read.keys;
  return {
    /** A server confirms its leader only for reads that have begun. */
    confirmedHasBegun: eachTerm((s, sent) => Server.every((j) => sent.confirmed[j] <= s.readsBegun)),

    /** Only reads that have begun are answered. */
    answeredHasBegun: (s: State) => ReadId.every((read) => read <= s.readsBegun || s.history.read[read].saw === null),

    /** Some term has committed the index that a new read must see. */
    historyHasSource: (s: State) => s.history.committed === 0 || Term.some((u) => s.sent[u].commitIndex >= s.history.committed),

    /** No term has committed more. */
    historyCovers: eachTerm((s, sent) => sent.commitIndex <= s.history.committed),

    /** A leader's own entries come after all that earlier terms commit. */
    ownEntryIsFurthest: eachTerm((s, sent, t) =>
      sent.log.every(({ term }, k) => term !== t || Term.every((u) => u >= t || s.sent[u].commitIndex <= k)),
    ),

    /** So a leader that has committed an entry of its own has the highest commit index up to its term. */
    leaderCovers: eachServer(
      (s, me) =>
        me.role !== "leader" ||
        me.commitIndex === 0 ||
        !has(me.log, me.commitIndex - 1, me.currentTerm) ||
        Term.every((u) => u > me.currentTerm || s.sent[u].commitIndex <= me.commitIndex),
    ),

    /** Elections are in the past. */
    electedHasBegun: eachTerm((s, _sent, t) => electedAt(s, t) <= s.readsBegun),

    /** A leader was elected after those whose entries it has. */
    electedInOrder: eachTerm((s, sent, t) => sent.log.every(({ term }) => electedAt(s, term) <= electedAt(s, t))),

    /** After an election, its electors confirm no earlier leader. */
    electorsMoveOn: eachTerm((s, sent, t) =>
      Term.every((u) => Server.every((j) => u <= t || !s.proof.term[u].electors[j] || sent.confirmed[j] <= electedAt(s, u))),
    ),

    /** What a read must see was committed by a leader that was elected before it began. */
    readHasSource: (s: State) =>
      ReadId.every((read) => {
        const { mustSee } = s.history.read[read];
        return mustSee === 0 || Term.some((u) => electedAt(s, u) < read && s.sent[u].commitIndex >= mustSee);
      }),

    /** A majority that confirms a leader includes an elector of any leader with near voters. */
    readMeetsElectors: eachServer((s, me, i) =>
      ReadId.every((read) =>
        Term.every(
          (u) =>
            !isConfirmed(s, i, read) ||
            u <= me.currentTerm ||
            !isLed(s, u) ||
            !areNear(votersFor(me), electorateOf(s, u)) ||
            electedAt(s, u) >= read,
        ),
      ),
    ),

    /** If a majority confirms a leader for a read, the next leader was elected after the read began. */
    nextIsLate: eachServer((s, me, i) =>
      ReadId.every((read) =>
        Term.every((u) => !isConfirmed(s, i, read) || !isNext(s, me.currentTerm, u) || electedAt(s, u) >= read),
      ),
    ),

    /** Of the later leaders that were elected before a read, the first is a next one. */
    firstIsNext: eachTerm((s, _sent, t) =>
      ReadId.every((read) => {
        const first = Term.values.find((u) => u > t && isLed(s, u) && electedAt(s, u) < read);
        return first === undefined || isNext(s, t, first);
      }),
    ),

    /** So every later leader was elected after the read began. */
    laterIsLate: eachServer((s, me, i) =>
      ReadId.every((read) =>
        Term.every(
          (u) => !isConfirmed(s, i, read) || u <= me.currentTerm || s.sent[u].commitIndex === 0 || electedAt(s, u) >= read,
        ),
      ),
    ),

    /** So the read need not see any commit of a later term. */
    readIsCovered: eachServer((s, me, i) =>
      ReadId.every((read) => {
        const { mustSee } = s.history.read[read];
        return (
          mustSee <= 0 || !isConfirmed(s, i, read) || Term.some((u) => u <= me.currentTerm && s.sent[u].commitIndex >= mustSee)
        );
      }),
    ),
  };
};

const lemmas = (model: Spec, constants: Constants) => ({
  ...createElectionLemmas(model, constants),
  ...createLogLemmas(model, constants),
  ...createVoterLemmas(model, constants),
  ...createCommitLemmas(model, constants),
  ...createReadLemmas(model, constants),
});

// What each step of the argument rests on.

/** These describe the write that reaches the disk next. */
const NEXT_VOTE = ["voteHead", "voteSteps"] as const;
const NEXT_COPY = ["voteHead", "logHead", "copyWasSent", "copyFits", "cutConflicts", "diskIsPrefix"] as const;
const proposing = <const Name>(...names: Name[]) => ({ appendEntry: names, changeVoters: names });

const premises: Premises<
  | keyof ReturnType<typeof lemmas>
  | Spec["properties"][number]
  | "commitsAreFinal"
  | "readsMustSeeCommits"
  | "readsSeeOnlyCommits"
> = {
  "*": ["queueLength", "roles"],

  // Votes.
  electionSafety: ["winnerIsFirst"],
  queueLength: [],
  voteHead: ["voteLinks", "voteTail", "voteSteps"],
  voteLinks: ["voteTail"],
  voteTail: [],
  voteSteps: ["voteIsOnDisk", "diskIsBehind", "leaderHasAsked"],
  queueIsBehind: [],
  diskIsBehind: ["queueIsBehind", "voteSteps"],
  voteIsOnDisk: [...NEXT_VOTE],
  oneVote: [...NEXT_VOTE, "voteIsOnDisk"],
  leaderWasElected: ["inheritedIsOld"],
  electorHasTerm: [...NEXT_VOTE, "voteIsOnDisk"],
  electorIsLoyal: { uses: [...NEXT_VOTE, "electorHasTerm"], actions: { becomeLeader: ["winnerIsFirst", "oneVote"] } },
  winnerHasAsked: { followsFrom: ["voteIsOnDisk"] },
  leaderHasAsked: ["winnerHasAsked"],
  leaderHasTerm: { followsFrom: ["leaderHasAsked", "voteIsOnDisk"] },
  roles: ["leaderHasTerm", "diskIsBehind"],

  // Logs.
  logMatching: { followsFrom: ["memoriesMatch", "memoryWithin"] },
  memoriesMatch: { followsFrom: ["memoryMatches", "memoryRooted", "memoryWithin"] },
  unledIsEmpty: [],
  winnerIsFirst: { followsFrom: ["leaderWasElected", "electorIsLoyal", "rivalIsNear"] },
  winnerHasNotSent: { followsFrom: ["winnerIsFirst", "unledIsEmpty"] },
  leaderHasSent: ["electionSafety", "winnerIsFirst"],
  sentWithin: ["memoryWithin", "leaderHasSent"],
  memoryWithin: ["sentWithin", "diskWithin"],
  diskWithin: ["sentWithin", ...NEXT_VOTE, ...NEXT_COPY],
  sentRooted: { uses: [], actions: { becomeLeader: ["winnerHasNotSent", "memoryRooted"] } },
  memoryRooted: { uses: ["sentRooted", "diskRooted", "leaderHasSent"], actions: { becomeLeader: ["winnerHasNotSent"] } },
  diskRooted: { uses: ["sentRooted", ...NEXT_VOTE, ...NEXT_COPY], actions: { becomeLeader: ["winnerHasNotSent"] } },
  sentMatches: { uses: ["sentRooted"], actions: { becomeLeader: ["memoryMatches"] } },
  memoryMatches: {
    uses: ["diskMatches"],
    actions: {
      becomeLeader: ["memoriesMatch"],
      ...proposing("memoryRooted", "sentRooted", "leaderHasSent"),
      acceptEntries: ["sentMatches"],
    },
  },
  diskMatches: { uses: ["diskRooted"], actions: { becomeLeader: ["diskMatchesMemory"], sync: [...NEXT_COPY, "sentMatches"] } },
  diskMatchesMemory: { followsFrom: ["diskMatches", "memoryMatches", "diskRooted", "diskWithin", "memoryWithin"] },
  memoryIsPrefix: { followsFrom: ["memoryMatches", "memoryRooted", "memoryWithin"] },
  diskIsPrefix: { followsFrom: ["diskMatches", "diskRooted", "diskWithin"] },
  logHead: { uses: [], actions: { sync: [...NEXT_COPY, "logLinks", "logTail", "voteKeepsLog", "copyResult", "diskMatches"] } },
  logLinks: ["logTail"],
  logTail: [],
  voteKeepsLog: [],
  cutConflicts: { uses: [], actions: { truncateLog: ["memoryIsPrefix"], becomeLeader: ["winnerHasNotSent"] } },
  copyWasSent: { uses: ["memoryRooted", "leaderHasSent"], actions: { becomeLeader: ["winnerHasNotSent"] } },
  copyFits: {
    uses: ["copyWasSent", "memoryIsPrefix", "leaderHasSent"],
    actions: { becomeLeader: ["winnerHasNotSent", "copyWasSent"] },
  },
  writeLeavesNoGap: { followsFrom: ["voteHead", "logHead", "copyWasSent", "copyFits", "cutConflicts", "diskWithin"] },
  copyResult: {
    uses: [],
    actions: {
      becomeLeader: ["winnerHasNotSent", "copyWasSent"],
      ...proposing("copyWasSent", "leaderHasSent"),
      acceptEntries: ["memoryIsPrefix", "memoryMatches"],
    },
  },
  "no errors": {
    uses: [],
    actions: {
      ...proposing("leaderHasSent"),
      acceptEntries: ["nextEntry"],
      sync: [...NEXT_VOTE, "logHead", "copyWasSent", "copyFits", "cutConflicts", "nextEntry"],
      advanceCommitIndex: ["leaderHasSent"],
    },
  },
  nextEntry: { followsFrom: ["sentWithin", "memoryWithin", "diskWithin"] },

  // Voters.
  sentVoters: { uses: ["sentRooted"], actions: { becomeLeader: ["winnerHasNotSent", "sentRooted", "memoryVoters"] } },
  memoryVoters: {
    uses: ["sentVoters", "diskVoters"],
    actions: { becomeLeader: ["winnerHasNotSent", "memoryRooted"], ...proposing("memoryRooted", "leaderHasSent") },
  },
  diskVoters: {
    uses: ["diskRooted"],
    actions: { becomeLeader: ["winnerHasNotSent", "diskRooted"], sync: ["sentVoters", ...NEXT_COPY] },
  },
  homeVoters: { followsFrom: ["memoryVoters", "sentVoters", "memoryIsPrefix", "memoryWithin"] },
  leaderVoters: { followsFrom: ["memoryVoters", "sentVoters", "leaderHasSent"] },
  candidateLogIsOld: ["memoryWithin"],
  inheritedIsOld: ["candidateLogIsOld"],
  anchorIsDecided: {
    uses: ["leaderHasSent"],
    actions: { becomeLeader: ["memoryIsPrefix"], changeVoters: ["leaderHasSent", "ownCommitIsDecided"] },
  },
  sameSinceChange: { uses: ["leaderHasSent", "leaderVoters"], actions: { becomeLeader: ["memoryIsPrefix", "homeVoters"] } },
  nearSinceAnchor: { uses: ["leaderHasSent", "leaderVoters"], actions: { becomeLeader: ["memoryIsPrefix", "homeVoters"] } },
  sharedIsNear: { followsFrom: ["sameSinceChange", "nearSinceAnchor", "sentVoters"] },
  termIsShared: { followsFrom: ["sentRooted", "sentMatches", "sentWithin"] },
  anchoredIsNear: { followsFrom: ["sharedIsNear", "anchorIsDecided", "termIsShared", "sentIsSorted"] },
  priorIsNear: { followsFrom: ["anchoredIsNear", "inheritedIsOld", "sentWithin"] },
  anchorInLeaders: { followsFrom: ["anchorIsDecided", "decidedInLeaders", "sentRooted", "sentWithin"] },
  nextIsAnchored: { followsFrom: ["anchorInLeaders", "anchorIsDecided", "inheritedIsOld", "sentIsSorted", "sentWithin"] },
  nextIsNear: { followsFrom: ["nextIsAnchored", "anchoredIsNear", "inheritedIsOld", "sentWithin"] },
  leaderIsNear: { followsFrom: ["nextIsNear", "leaderHasSent", "leaderVoters", "memoryWithin"] },
  ownAnchorInLeaders: { followsFrom: ["anchorInLeaders", "anchorIsDecided", "memoryIsPrefix", "memoryWithin", "sentWithin"] },
  memoryIsNear: { followsFrom: ["homeIsNear", "unanchoredIsFirst", "memoryVoters", "memoryWithin"] },
  homeIsNear: { followsFrom: ["anchoredIsNear", "ownAnchorInLeaders", "memoryIsPrefix", "memoryWithin"] },
  unanchoredIsFirst: { uses: ["leaderHasSent", "leaderVoters"], actions: { becomeLeader: ["memoryIsPrefix", "homeVoters"] } },
  anchorIsCommitted: { followsFrom: ["anchorIsDecided", "decidedIsInLog", "leaderHasSent", "sentWithin"] },
  anchorsAreCommitted: { followsFrom: ["anchorIsDecided", "decidedIsInLog", "sentWithin"] },
  electionAnchorIsCommitted: { followsFrom: ["anchorIsDecided", "decidedIsInLog", "inheritedIsOld", "sentWithin"] },

  // Commits.
  memoryIsSorted: { followsFrom: ["memoryMatches", "memoryRooted", "memoryWithin", "sentWithin"] },
  diskIsSorted: { followsFrom: ["diskIsPrefix", "sentIsSorted", "diskWithin", "sentWithin"] },
  sentIsSorted: ["memoryIsSorted", "sentWithin"],
  candidateWaits: ["queueIsBehind", "voteSteps"],
  requestIsTrue: {
    uses: ["voteIsOnDisk", "diskIsBehind"],
    actions: { sync: ["voteSteps", "candidateWaits", "logHead", "logTail", "voteKeepsLog"] },
  },
  voteIsUpToDate: [...NEXT_VOTE, "voteIsOnDisk"],
  ackIsPast: { uses: [...NEXT_VOTE, "copyWasSent"], actions: { becomeLeader: ["winnerHasNotSent"] } },
  candidateIsSynced: ["voteIsOnDisk", "diskIsBehind", "voteSteps", "candidateWaits"],
  candidateIsOnDisk: { followsFrom: ["candidateIsSynced", "logHead", "memoryIsPrefix", "diskIsPrefix"] },
  keptUntilLost: [],
  lostIsLost: { uses: ["sentWithin"], actions: { becomeLeader: ["winnerIsFirst"] } },
  keptOnDisks: {
    uses: ["ackIsPast", "inheritedIsOld"],
    actions: {
      becomeLeader: ["winnerIsFirst", "winnerHasNotSent", "winnerHasAsked", "ackIsPast", "candidateIsOnDisk"],
      sync: [...NEXT_VOTE, ...NEXT_COPY, "keptStaysOnDisks", "diskMatches"],
    },
  },
  keptStaysOnDisks: {
    followsFrom: ["keptOnDisks", "ackIsPast", "leaderHasTerm", "keptUntilLost", "unledIsEmpty", "diskMatches", "diskWithin"],
  },
  keptInRequests: {
    uses: ["ackIsPast"],
    actions: {
      becomeLeader: ["candidateLogIsOld"],
      sync: [...NEXT_VOTE, "logHead", "voteIsOnDisk", "voteIsUpToDate", "keptOnDisks", "diskIsSorted"],
    },
  },
  keptInMemory: {
    followsFrom: ["keptUntilLost", "memoryIsPrefix", "memoryWithin", "sentWithin", "sentIsSorted", "unledIsEmpty"],
  },
  keptByVoters: { followsFrom: ["keptInMemory", "keptInRequests", "requestIsTrue", "voteIsOnDisk"] },
  keptByCandidates: { followsFrom: ["keptOnDisks", "candidateIsOnDisk", "diskIsBehind"] },
  lostByElectors: {
    uses: ["ackIsPast"],
    actions: {
      becomeLeader: ["winnerIsFirst", "lostIsLost", "candidateLogIsOld", "keptByVoters"],
      sync: ["lostIsLost", "electorHasTerm"],
    },
  },
  lostByLeader: {
    uses: ["ackIsPast", "inheritedIsOld"],
    actions: {
      becomeLeader: [
        "winnerIsFirst",
        "winnerHasNotSent",
        "winnerHasAsked",
        "lostIsLost",
        "keptByCandidates",
        "ackIsPast",
        "leaderHasTerm",
        "diskIsBehind",
      ],
      sync: ["lostIsLost", "leaderHasTerm"],
    },
  },
  lostByNext: {
    followsFrom: [
      "lostIsLost",
      "keptUntilLost",
      "inheritedIsOld",
      "sentRooted",
      "sentMatches",
      "sentIsSorted",
      "sentWithin",
      "unledIsEmpty",
    ],
  },
  leaderKeeps: { followsFrom: ["lostByNext", "lostByMajorities", "leaderIsNear"] },
  lostByMajorities: { followsFrom: ["lostByElectors", "lostByElection"] },
  lostByElection: { followsFrom: ["lostIsLost", "leaderWasElected"] },
  lossHasAnchor: { followsFrom: ["lostByNext", "anchorInLeaders", "anchorIsDecided", "inheritedIsOld", "sentWithin"] },
  lossIsAnchored: {
    followsFrom: [
      "lostByNext",
      "lostIsLost",
      "nextIsAnchored",
      "anchorIsDecided",
      "inheritedIsOld",
      "unledIsEmpty",
      "sentMatches",
      "sentWithin",
    ],
  },
  lossIsNear: { followsFrom: ["lossHasAnchor", "lossIsAnchored", "priorIsNear", "lostIsLost"] },
  electorsBlockPriorVoters: { followsFrom: ["lossIsNear", "lostByElection"] },
  lostByPriorVoters: { followsFrom: ["electorsBlockPriorVoters", "lostByElectors"] },
  decisionSeatIsInLog: { uses: ["leaderHasSent"], actions: { becomeLeader: ["winnerHasNotSent", "decidedIsInLog"] } },
  decidedIsInLog: { uses: ["leaderHasSent"], actions: { becomeLeader: ["winnerHasNotSent"] } },
  decidedByMajority: {
    uses: ["decidedIsInLog", "decisionSeatIsInLog"],
    actions: { becomeLeader: ["candidateLogIsOld"], advanceCommitIndex: ["leaderHasSent", "leaderVoters"] },
  },
  decidedByAll: {
    uses: [],
    actions: { becomeLeader: ["winnerHasNotSent", "decidedIsInLog"], advanceCommitIndex: ["leaderHasSent", "inheritedIsOld"] },
  },
  decidedIsKept: {
    uses: ["decidedIsInLog"],
    actions: {
      becomeLeader: ["winnerHasNotSent", "decidedIsInLog", "commitInWinners"],
      advanceCommitIndex: [
        "leaderKeeps",
        "lostByPriorVoters",
        "leaderVoters",
        "lostByLeader",
        "lostIsLost",
        "leaderHasSent",
        "inheritedIsOld",
      ],
    },
  },
  decidedInLeaders: { followsFrom: ["decidedIsKept", "keptUntilLost"] },
  laggardIsNear: { followsFrom: ["memoryIsNear", "laggardIsBehind", "decisionSeatIsInLog", "unledIsEmpty", "sentWithin"] },
  laggardIsBehind: {
    followsFrom: [
      "ownAnchorInLeaders",
      "keptInMemory",
      "decidedIsKept",
      "unledIsEmpty",
      "inheritedIsOld",
      "memoryIsSorted",
      "memoryWithin",
      "sentWithin",
    ],
  },
  laggardLoses: {
    followsFrom: ["laggardIsNear", "nearWinnerHas", "decidedIsKept", "decidedByAll", "keptByCandidates", "winnerHasAsked"],
  },
  nearWinnerHas: { followsFrom: ["decidedByMajority", "decidedIsKept", "keptByVoters"] },
  firstDecision: {
    uses: ["decidedIsInLog", "decisionSeatIsInLog"],
    actions: {
      becomeLeader: ["winnerHasNotSent", "decidedIsInLog"],
      advanceCommitIndex: ["commitHasFirst", "leaderHasSent", "anchorIsCommitted", "anchorsAreCommitted"],
    },
  },
  commitHasFirst: ["appliedHasSource"],
  winnerHasFirst: { followsFrom: ["firstDecision", "laggardLoses", "commitIsInLog", "sentWithin", "memoryMatches"] },
  winnerHasNext: { followsFrom: ["commitHasFirst", "firstDecision", "winnerHasFirst", "commitsAgree"] },
  winnerLacksNoFirst: { followsFrom: ["winnerHasNext"] },
  commitInWinners: { followsFrom: ["winnerLacksNoFirst"] },
  rivalIsAnchored: {
    followsFrom: ["commitInWinners", "electionAnchorIsCommitted", "commitInLeaders", "commitIsInLog", "sentWithin"],
  },
  rivalIsNear: {
    followsFrom: [
      "rivalIsAnchored",
      "memoryIsNear",
      "ownAnchorInLeaders",
      "candidateLogIsOld",
      "inheritedIsOld",
      "memoryWithin",
      "sentWithin",
    ],
  },
  commitIsInLog: ["appliedIsInLog", "leaderHasSent"],
  ownCommitIsDecided: ["commitIsInLog", "candidateLogIsOld"],
  indexHasSource: { uses: ["leaderHasSent"], actions: { becomeLeader: ["winnerHasNotSent", "appliedHasSource"] } },
  appliedHasSource: { uses: ["leaderHasSent"], actions: { becomeLeader: ["winnerHasNotSent"] } },
  appliedIsInLog: ["appliedInLeaders"],
  changeIsInLog: ["appliedInLeaders", "appliedIsInLog"],
  appliedAgrees: { followsFrom: ["appliedWasCommitted", "commitsAgree", "commitIsInLog"] },
  appliedWasCommitted: {
    uses: ["leaderHasSent", "appliedIsInLog", "commitIsInLog"],
    actions: {
      becomeLeader: ["winnerHasNotSent"],
      acceptEntries: ["appliedInLeaders", "appliedIsInLog", "memoryMatches"],
      learnCommitIndex: ["memoryMatches"],
      restart: ["diskMatchesMemory", "commitsAgree", "commitIsInLog"],
    },
  },
  commitHasSource: { followsFrom: ["indexHasSource", "commitIsInLog", "sentWithin"] },
  commitInLeaders: {
    followsFrom: ["commitHasSource", "decidedInLeaders", "sentMatches", "commitIsInLog", "unledIsEmpty", "sentWithin"],
  },
  commitsAreFinal: { uses: ["leaderHasSent"], actions: { becomeLeader: ["winnerHasNotSent"] } },
  leaderCompleteness: { followsFrom: ["commitInLeaders", "commitIsInLog"] },
  appliedInLeaders: { followsFrom: ["appliedWasCommitted", "commitInLeaders", "commitIsInLog"] },
  commitsAgree: { followsFrom: ["commitInLeaders", "unledIsEmpty", "commitIsInLog"] },
  stateMachineSafety: {
    followsFrom: ["appliedHasSource", "appliedWasCommitted", "appliedIsInLog", "commitsAgree", "commitIsInLog", "memoryWithin"],
  },

  // Reads.
  confirmedHasBegun: [],
  answeredHasBegun: [],
  historyHasSource: ["winnerHasNotSent", "leaderHasSent"],
  historyCovers: ["appliedHasSource"],
  readsMustSeeCommits: ["historyCovers"],
  readsSeeOnlyCommits: [],
  ownEntryIsFurthest: { followsFrom: ["commitInLeaders", "commitIsInLog", "unledIsEmpty", "sentWithin"] },
  electedHasBegun: [],
  electedInOrder: { uses: [], actions: { becomeLeader: ["electedHasBegun", "winnerHasNotSent", "sentRooted"] } },
  electorsMoveOn: ["confirmedHasBegun", "electorHasTerm", "diskIsBehind"],
  readHasSource: {
    uses: ["leaderHasSent"],
    actions: { becomeLeader: ["winnerHasNotSent"], beginRead: ["historyHasSource", "electedHasBegun"] },
  },
  nextIsLate: { followsFrom: ["leaderIsNear", "readMeetsElectors"] },
  readMeetsElectors: { followsFrom: ["leaderWasElected", "electorsMoveOn", "electorHasTerm", "diskIsBehind"] },
  firstIsNext: { followsFrom: ["electedInOrder", "inheritedIsOld", "sentRooted", "sentWithin", "unledIsEmpty"] },
  laterIsLate: { followsFrom: ["nextIsLate", "firstIsNext", "unledIsEmpty"] },
  readIsCovered: { followsFrom: ["laterIsLate", "readHasSource"] },
  readsLinearizable: { uses: ["answeredHasBegun"], actions: { answerRead: ["readIsCovered", "leaderCovers"] } },
  leaderCovers: { followsFrom: ["ownEntryIsFurthest", "leaderHasSent", "memoryWithin", "appliedIsInLog"] },
};

const SEATS = ["seatsAreInLog", "changeIsInLog", "inheritedIsOld"] as const;
const SAME_VOTERS = ["memoryVoters", "sentVoters", "memoryWithin", "sentWithin"] as const;

/** These premises differ if changes take effect when they are applied. */
const premisesOnApply: typeof premises = {
  ...premises,
  "*": ["queueLength", "roles", "changeIsInLog"],
  "no errors": {
    uses: ["leaderHasSent", "appliedIsInLog"],
    actions: {
      acceptEntries: ["nextEntry"],
      sync: [...NEXT_VOTE, "logHead", "copyWasSent", "copyFits", "cutConflicts", "nextEntry"],
    },
  },
  leaderWasElected: SEATS,
  anchorIsCommitted: { followsFrom: ["appliedWasCommitted", "memoryWithin"] },
  electionAnchorIsCommitted: {
    uses: ["leaderHasSent"],
    actions: { becomeLeader: ["winnerHasNotSent", "appliedWasCommitted"] },
  },
  sentIsGradual: { uses: ["leaderHasSent", "leaderVoters"], actions: { becomeLeader: ["memoryIsGradual"] } },
  memoryIsGradual: { followsFrom: ["sentIsGradual", "homeVoters", "memoryIsPrefix", "memoryWithin"] },
  seatIsRecent: { uses: [], actions: { timeout: ["memoryIsGradual"] } },
  ownSeatIsRecent: { followsFrom: ["seatIsRecent", "memoryWithin"] },
  seatsAreInLog: { uses: ["leaderHasSent"], actions: { becomeLeader: ["winnerHasNotSent"] } },
  electionWasRecent: { uses: SEATS, actions: { becomeLeader: ["seatIsRecent"] } },
  decisionWasRecent: {
    uses: ["decidedIsInLog"],
    actions: {
      becomeLeader: ["winnerHasNotSent", "decidedIsInLog"],
      advanceCommitIndex: ["ownSeatIsRecent", "leaderHasSent", "leaderVoters"],
    },
  },
  decidedByMajority: {
    uses: ["decidedIsInLog", "seatsAreInLog"],
    actions: { becomeLeader: ["candidateLogIsOld"], advanceCommitIndex: ["leaderHasSent", "leaderVoters"] },
  },
  noDecisionBetween: {
    followsFrom: [
      "decidedIsInLog",
      "decidedInLeaders",
      "decidedByAll",
      "ackIsPast",
      "leaderHasTerm",
      "diskIsBehind",
      "inheritedIsOld",
      "sentIsSorted",
      "sentWithin",
    ],
  },
  leaderHasNextSeat: {
    followsFrom: [
      "noDecisionBetween",
      "electionAnchorIsCommitted",
      "commitHasSource",
      "commitInLeaders",
      "commitIsInLog",
      "leaderHasSent",
      "sentWithin",
    ],
  },
  seatedIsNear: { followsFrom: ["ownSeatIsRecent", "electionWasRecent", "appliedInLeaders", ...SEATS, ...SAME_VOTERS] },
  leaderIsNear: { followsFrom: ["seatedIsNear", "leaderHasNextSeat", "memoryWithin"] },
  rivalIsNear: { followsFrom: ["seatedIsNear", "rivalIsAnchored", "candidateLogIsOld", "memoryWithin"] },
  laggardIsNear: {
    followsFrom: ["ownSeatIsRecent", "decisionWasRecent", "appliedAgrees", "decidedIsInLog", "seatsAreInLog", ...SAME_VOTERS],
  },
};

// Validity.

export const addValidity = (plain: ReturnType<typeof raftDisk>): AnySpec => {
  const [Server, Term] = [plain.state.server.keys, plain.state.sent.keys];
  return addLogValidity(plain, {
    everyCommand: (s, test) => {
      const passes = (log: Log) => log.every(({ value }) => test(value));
      return (
        Server.every((i) => passes(s.server[i].log) && passes(s.server[i].disk.log)) && Term.every((t) => passes(s.sent[t].log))
      );
    },
    proposals: ["appendEntry", "changeVoters"],
    isLogged: (s, { i, value }: { i: ServerId; value: number }) => s.server[i].log.at(-1)?.value === value,
    isCommitted: (s, command) =>
      Server.some((i) => s.server[i].log.some(({ value }, k) => k < s.server[i].commitIndex && value === command)),
  });
};

const raftDiskWithValidity = (constants: Constants) => {
  const plain = raftDisk(constants);
  const actions = restateGuards(plain, constants);
  const hasWrite = actions.sync.guard as (s: object, args: object) => boolean;
  const guard = (s: Pick<State, "server">, args: { readonly i: ServerId }) =>
    hasWrite(s, args) && leavesNoGap(s.server[args.i]);
  return addValidity({ ...plain, actions: { ...actions, sync: { ...actions.sync, guard } } });
};

const proveValidity = (properties: readonly string[]) =>
  createValidityProof({
    properties,
    lemmas: (model, constants) => ({ nextEntry: createLogLemmas(model as Spec, constants as Constants).nextEntry }),
    premises: {
      nextEntry: { followsFrom: [] },
      validity: { uses: [], actions: { acceptEntries: ["nextEntry"], sync: ["nextEntry"] } },
    },
    notes: ["It also shows that no write leaves a gap in a log, which is assumed here.", ...notes],
  });

const instance = instancesOf(import.meta.url);
const smallest = {
  servers: 2,
  voters: 1,
  terms: 1,
  entries: 1,
  values: 1,
  lag: 1,
  reads: 1,
  freedoms: true,
  earlyCommits: true,
  soleVoterCommits: true,
};

const notes = [
  "Six conditions of guards are restated for the solver. That they allow all of the spec's steps is tested, not proved.",
  "With fixed members, or without the freedoms, the spec has only some of these runs. That is tested too.",
  "A step with lag=0 is one of these steps, followed by its syncs. That is argued only on paper.",
  "Runs start with empty logs, and no disk is lost.",
];

export const proofs: readonly Instance<AnySpec>[] = [
  instance(
    raftDiskWithSummaries,
    { ...smallest, changesOnApply: true },
    { name: "proof-on-apply", proof: { lemmas, premises: premisesOnApply, notes } },
  ),
  instance(raftDiskWithSummaries, smallest, { name: "proof", proof: { lemmas, premises, notes } }),
  instance(
    raftDiskWithValidity,
    { ...smallest, requests: true, changesOnApply: true },
    { name: "proof-validity-on-apply", proof: proveValidity(["changesApplyInOrder"]) },
  ),
  instance(raftDiskWithValidity, { ...smallest, requests: true }, { name: "proof-validity", proof: proveValidity([]) }),
];
