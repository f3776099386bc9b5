// Part 3 of the argument in ../raft-disk.proof.ts: majorities still overlap when the voters change.
// The lemmas on elections, commits and reads all rest on that.
import { when } from "../../../language/index.ts";
import { lastTerm } from "../log.ts";
import type { Constants } from "../raft-disk.ts";
import type { Lemma, Spec, State } from "./ghosts.ts";
import { createQuantifiers, isDecided, isNext } from "./quantifiers.ts";
import { has, homeOf, isLed, type Log } from "./state.ts";

export const createVoterLemmas = (model: Spec, constants: Constants) => {
  const helpers = createQuantifiers(model, constants);
  const { Server, Term, Position, votersAt, votersOf, electorateOf, areEqual, areNear, eachServer, eachTerm, eachPrefix } =
    helpers;
  const { votersFor, seatOf, electionSeat, decisionSeat, anchorOf, hasAnchor } = helpers;
  const onAppend = (holds: Lemma): Lemma => when(!constants.changesOnApply, holds);
  const onApply = (holds: Lemma): Lemma => when(constants.changesOnApply === true, holds);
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
