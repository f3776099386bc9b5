/**
 * Voting: acceptors vote in numbered ballots, and a value is chosen when a quorum votes for it in the same ballot.
 *
 * Any two quorums intersect. So agreement holds if acceptors vote only for safe values. A value is safe at a ballot if no other
 * value has been or can be chosen in a lower one. An acceptor helps make values safe by permanently abandoning lower ballots.
 *
 * Source:     The definitions follow Voting.tla of tlaplus/Examples (Lamport), the first refinement in "Byzantizing Paxos by
 *            Refinement", DISC 2011.
 * Simplified: Acceptors see each other's votes and ballots directly, whereas Paxos uses messages. Quorums are majorities. The
 *            number of ballots is bounded, although a real protocol never runs out of them.
 * Verified:   6,752 states with 3 acceptors, 2 values and 3 ballots. 599 with 2 ballots, or 77 up to symmetry of acceptors and
 *            values. These match TLC (manifest.json of tlaplus/Examples, in two folders).
 */
import {
  type Id,
  ids,
  instance,
  majorities,
  mapOf,
  type Read,
  record,
  refinement,
  setOf,
  spec,
  wideRange,
} from "../../language/index.ts";
import { consensus } from "../consensus.ts";

type Acceptor = Id<"acceptor">;
type Value = Id<"value">;

export const voting = (constants: { acceptors: number; values: number; ballots: number }) => {
  const Acceptor = ids("acceptor", constants.acceptors);
  const Value = ids("value", constants.values);
  const Ballot = wideRange(0, constants.ballots - 1);
  const BallotOrNone = wideRange(-1, constants.ballots - 1);
  const Quorum = majorities(Acceptor);

  const state = {
    acceptor: mapOf(
      Acceptor,
      record({
        /** All votes that the acceptor has cast. */
        votes: setOf(record({ bal: Ballot, val: Value })),
        /** The acceptor no longer votes in ballots lower than this one. */
        maxBal: BallotOrNone,
      }),
    ),
  };
  type State = Read<typeof state>;

  const votedFor = (s: State, acc: Acceptor, bal: number, val: Value) => s.acceptor[acc].votes.has({ bal, val });

  const didNotVoteAt = (s: State, acc: Acceptor, bal: number) => Value.every((val) => !votedFor(s, acc, bal, val));

  const chosenAt = (s: State, bal: number, val: Value) =>
    Quorum.some((quorum) => quorum.every((acc) => votedFor(s, acc, bal, val)));

  const chosen = (s: State) => Value.filter((val) => Ballot.some((bal) => chosenAt(s, bal, val)));

  /** The acceptor has not voted in the ballot, and never will. */
  const cannotVoteAt = (s: State, acc: Acceptor, bal: number) => s.acceptor[acc].maxBal > bal && didNotVoteAt(s, acc, bal);

  /** No value other than `val` has been or can be chosen in the ballot. */
  const noneOtherChoosableAt = (s: State, bal: number, val: Value) =>
    Quorum.some((quorum) => quorum.every((acc) => votedFor(s, acc, bal, val) || cannotVoteAt(s, acc, bal)));

  const safeAt = (s: State, bal: number, val: Value) =>
    Ballot.every((lesser) => lesser >= bal || noneOtherChoosableAt(s, lesser, val));

  /**
   * Whether the quorum shows that the value is safe at the ballot: its members have abandoned all lower ballots, and the latest
   * vote that any of them cast in those ballots, if there is one, was for this value.
   */
  const showsSafeAt = (s: State, quorum: readonly Acceptor[], bal: number, val: Value) =>
    quorum.every((acc) => s.acceptor[acc].maxBal >= bal) &&
    BallotOrNone.some(
      (latest) =>
        latest < bal &&
        (latest === -1 || quorum.some((acc) => votedFor(s, acc, latest, val))) &&
        Ballot.every((later) => later <= latest || later >= bal || quorum.every((acc) => didNotVoteAt(s, acc, later))),
    );

  return spec({
    name: "voting",

    state,

    symmetric: [Acceptor, Value],

    init: { acceptor: { votes: [], maxBal: -1 } },

    actions: {
      increaseMaxBal: {
        params: { acc: Acceptor, bal: Ballot },
        by: "acc",
        guard: (s, { acc, bal }) => bal > s.acceptor[acc].maxBal,
        effect: (s, { acc, bal }) => {
          s.acceptor[acc].maxBal = bal;
        },
      },

      voteFor: {
        params: { acc: Acceptor, bal: Ballot, val: Value },
        by: "acc",
        guard: {
          notGivenUp: (s, { acc, bal }) => s.acceptor[acc].maxBal <= bal,
          votesOnce: (s, { acc, bal }) => didNotVoteAt(s, acc, bal),
          othersAgree: (s, { acc, bal, val }) =>
            Acceptor.every((other) => other === acc || didNotVoteAt(s, other, bal) || votedFor(s, other, bal, val)),
          valueSafe: (s, { bal, val }) => Quorum.some((quorum) => showsSafeAt(s, quorum, bal, val)),
        },
        effect: (s, { acc, bal, val }) => {
          s.acceptor[acc].votes.add({ bal, val });
          s.acceptor[acc].maxBal = bal;
        },
      },
    },

    invariants: {
      /** At most one value is chosen. This follows from the next two invariants, which the guards of `voteFor` maintain. */
      agreement: (s) => chosen(s).length <= 1,

      /** Every vote is for a value that is safe at its ballot. */
      votesSafe: (s) => Acceptor.every((acc) => s.acceptor[acc].votes.every(({ bal, val }) => safeAt(s, bal, val))),

      /** All votes in a ballot are for the same value. */
      oneValuePerBallot: (s) =>
        Ballot.every((bal) => Value.count((val) => Acceptor.some((acc) => votedFor(s, acc, bal, val))) <= 1),
    },

    steps: {
      /** An acceptor never returns to a ballot it has abandoned. */
      maxBalGrows: (before, after) => Acceptor.every((acc) => after.acceptor[acc].maxBal >= before.acceptor[acc].maxBal),
    },

    witnesses: {
      chosen: (s) => chosen(s).length > 0,

      /** A value is chosen even though a minority voted for a different one. */
      minorityOverruled: (s) =>
        chosen(s).length > 0 && Acceptor.some((acc) => s.acceptor[acc].votes.some(({ val }) => !chosen(s).includes(val))),

      /**
       * All acceptors have reached the last ballot, every earlier ballot has votes, and nothing is chosen. A run can use up any
       * number of ballots this way. This is as much of the Fischer, Lynch and Paterson theorem as a finite model can show.
       */
      undecided: (s) =>
        chosen(s).length === 0 &&
        Acceptor.every((acc) => s.acceptor[acc].maxBal === constants.ballots - 1) &&
        Ballot.every((bal) => bal === constants.ballots - 1 || Acceptor.some((acc) => !didNotVoteAt(s, acc, bal))),
    },

    refines: {
      consensus: refinement(instance(consensus, { values: constants.values }), (s) => ({ chosen: chosen(s) })),
    },
  });
};
