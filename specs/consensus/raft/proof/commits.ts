// Part 4 of the argument in ../raft-disk.proof.ts: every later leader has each committed entry.
// These lemmas serve `leaderCompleteness` and `stateMachineSafety`.
import { when } from "../../../language/index.ts";
import { lastTerm } from "../log.ts";
import type { Constants } from "../raft-disk.ts";
import { type Lemma, type Spec, type State, summarize } from "./ghosts.ts";
import { createQuantifiers, hasVoted, isDecided, isNext } from "./quantifiers.ts";
import { has, homeOf, isLed, isSame, type Log, type Memory, type Sent, type ServerId } from "./state.ts";

export const createCommitLemmas = (model: Spec, constants: Constants) => {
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
  const eachLoss = (holds: (s: State, t: number, k: number, p: number, u: number) => boolean): Lemma =>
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
