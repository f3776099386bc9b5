// Part 5 of the argument in ../raft-disk.proof.ts: a confirmed leader has all commits from before the read.
// These lemmas serve `readsLinearizable`.
import type { Constants } from "../raft-disk.ts";
import type { Spec, State } from "./ghosts.ts";
import { createQuantifiers, isNext } from "./quantifiers.ts";
import { has, isLed, type ServerId } from "./state.ts";

export const createReadLemmas = (model: Spec, constants: Constants) => {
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
