/**
 * Paxos: acceptors that may crash agree on one value by exchanging messages that may be lost, delayed or duplicated.
 *
 * Each ballot has a leader, which proposes at most one value in it. In phase 1, the leader sends a request (1a), and acceptors
 * promise not to take part in lower ballots and report their latest vote (1b). In phase 2, the leader proposes a value that a
 * quorum's promises show to be safe (2a), and acceptors vote for it (2b) unless they have since promised a higher ballot. A
 * value is chosen once a quorum has voted for it in the same ballot.
 *
 * paxos-learners.ts has the variant for checking a port.
 *
 * To Paxos.tla, this spec adds acceptors that crash and restart, and liveness. While a further ballot exists, any run can
 * stay undecided. Fischer, Lynch and Paterson, JACM 32(2), 1985, show that some run must. See paxos-roles.ts for proposers
 * and learners.
 *
 * Source:     Lamport, "The Part-Time Parliament", ACM TOCS 16(2), 1998, and "Paxos Made Simple", 2001. The actions and
 *            messages follow Paxos.tla of tlaplus/Examples.
 * Simplified: As in Paxos.tla, a leader is identified by its ballot and has no state: its 2a message records what it
 *             proposed. Messages are never lost, but may never be received, which is the same for safety. Quorums are
 *             majorities. The number of ballots is bounded, so progress is checked only for the last one, which nobody can
 *             interrupt.
 * Verified:   25 states with 1 acceptor, 1 value and 2 ballots, and 3,921 with 3 acceptors, 2 values and 2 ballots, matching
 *            TLC (manifest.json of tlaplus/Examples, in two folders). 185,369 with 3 ballots, confirmed by running TLC.
 */
import {
  type Id,
  ids,
  instance,
  leadsTo,
  majorities,
  mapOf,
  optional,
  type Read,
  record,
  refinement,
  restarts,
  sentMessages,
  setOf,
  spec,
  typed,
  when,
  wideRange,
} from "../../language/index.ts";
import { voting } from "./voting.ts";

export interface Paxos {
  readonly acceptors: number;
  readonly values: number;
  readonly ballots: number;
  readonly crashes?: boolean;
  /** Checks liveness, assuming that messages eventually arrive and are answered. */
  readonly live?: boolean;
  /** For liveness: how many acceptors may stop answering for good, at any time. */
  readonly mayStop?: number;
  /** Also requires the witness `chosenAgain`, which needs at least two ballots. */
  readonly strict?: boolean;
  /** The most messages that are ever sent. Needed if more than 512 are possible. */
  readonly maxMessages?: number;
}

export const plainPaxos = (constants: Paxos) => {
  const Acceptor = ids("acceptor", constants.acceptors);
  const Value = ids("value", constants.values);
  const Ballot = wideRange(0, constants.ballots - 1);
  const BallotOrNone = wideRange(-1, constants.ballots - 1);
  const Quorum = majorities(Acceptor);
  const { mayStop = 0 } = constants;

  const messages = sentMessages(
    {
      "1a": { bal: Ballot },
      "1b": { bal: Ballot, acc: Acceptor, mbal: BallotOrNone, mval: optional(Value) },
      "2a": { bal: Ballot, val: Value },
      "2b": { bal: Ballot, acc: Acceptor, val: Value },
    },
    constants.maxMessages === undefined ? {} : { atMost: constants.maxMessages },
  );

  const acceptor = mapOf(
    Acceptor,
    record({
      /** The highest ballot that the acceptor has taken part in. */
      maxBal: BallotOrNone,
      /** The ballot and value of the acceptor's latest vote. */
      maxVBal: BallotOrNone,
      maxVal: optional(Value),
    }),
  );
  /** An acceptor writes all of its state to disk before it sends a message that depends on it. */
  const durable = { maxBal: -1, maxVBal: -1, maxVal: null };
  /** Empty, so a crash loses nothing. */
  const volatile = {};

  const state = { acceptor, messages };
  type State = Read<typeof state>;

  const promisesIn = (s: State, bal: number) => s.messages.where({ type: "1b", bal });

  /** Whether the promises report no vote, or the latest vote they report is for `val`. */
  const showSafe = (promises: ReturnType<typeof promisesIn>, val: Id<"value">) => {
    const latest = Math.max(...promises.map((m) => m.mbal));
    return latest === -1 || promises.some((m) => m.mbal === latest && m.mval === val);
  };

  const chosenAt = (s: State, bal: number, val: Id<"value">) =>
    Quorum.some((quorum) => quorum.every((acc) => s.messages.has({ type: "2b", bal, acc, val })));

  const chosen = (s: State) => Value.filter((val) => Ballot.some((bal) => chosenAt(s, bal, val)));

  /** An acceptor that may stop is not obliged to answer. */
  const answers =
    mayStop === 0
      ? ("weak" as const)
      : { weak: ["acc"] as const, where: ({ acc }: { acc: Id<"acceptor"> }) => Acceptor.values.indexOf(acc) >= mayStop };

  return spec({
    name: "paxos",

    state,

    symmetric: mayStop === 0 ? [Acceptor, Value] : [Value],

    init: { acceptor: { ...durable, ...volatile }, messages: [] },

    actions: {
      /** A leader starts its ballot. */
      phase1a: {
        params: { bal: Ballot },
        effect: (s, { bal }) => {
          s.messages.add({ type: "1a", bal });
        },
      },

      /** An acceptor promises not to take part in lower ballots, and reports its latest vote. */
      phase1b: {
        params: { acc: Acceptor, m: messages.any("1a") },
        by: "acc",
        guard: (s, { acc, m }) => m.bal > s.acceptor[acc].maxBal,
        effect: (s, { acc, m }) => {
          const { maxVBal, maxVal } = s.acceptor[acc];
          s.acceptor[acc].maxBal = m.bal;
          s.messages.add({ type: "1b", bal: m.bal, acc, mbal: maxVBal, mval: maxVal });
        },
      },

      /** The leader of a ballot proposes a value in it, its own if the promises leave it free. */
      phase2a: {
        params: { bal: Ballot, val: Value },
        guard: {
          nothingProposed: (s, { bal }) => s.messages.where({ type: "2a", bal }).length === 0,
          valueSafe: (s, { bal, val }) =>
            Quorum.some((quorum) => {
              const promises = promisesIn(s, bal).filter((m) => quorum.includes(m.acc));
              return quorum.every((acc) => promises.some((m) => m.acc === acc)) && showSafe(promises, val);
            }),
        },
        effect: (s, { bal, val }) => {
          s.messages.add({ type: "2a", bal, val });
        },
      },

      /** An acceptor votes for what is proposed, unless it has promised not to. */
      phase2b: {
        params: { acc: Acceptor, m: messages.any("2a") },
        by: "acc",
        guard: (s, { acc, m }) => m.bal >= s.acceptor[acc].maxBal,
        effect: (s, { acc, m }) => {
          s.acceptor[acc].maxBal = m.bal;
          s.acceptor[acc].maxVBal = m.bal;
          s.acceptor[acc].maxVal = m.val;
          s.messages.add({ type: "2b", bal: m.bal, acc, val: m.val });
        },
      },

      // The environment.

      /** Being down is the same as receiving nothing for a while, so a crash shows only in the state lost on restart. */
      restart: { ...restarts(acceptor, volatile), when: constants.crashes ?? false },
    },

    derived: { chosen: typed(setOf(Value), chosen) },

    invariants: {
      /** At most one value is chosen. */
      agreement: (s) => chosen(s).length <= 1,

      /**
       * Every vote is for the value that its ballot's leader proposed. This spec has no clients, so `paxos-roles` checks that
       * somebody asked for the value.
       */
      validity: (s) => s.messages.where({ type: "2b" }).every(({ bal, val }) => s.messages.has({ type: "2a", bal, val })),

      /** An acceptor remembers its latest vote, since it must report it. */
      votesAreKept: (s) => s.messages.where({ type: "2b" }).every(({ bal, acc }) => bal <= s.acceptor[acc].maxVBal),
    },

    steps: {
      /** An acceptor never votes in a ballot lower than one it has promised. */
      promisesAreKept: (before, _after, { name, args }) =>
        name !== "phase2b" || before.messages.where({ type: "1b", acc: args.acc }).every(({ bal }) => bal <= args.m.bal),
    },

    // No leader has to start a ballot. But acceptors eventually reply, and a leader with a quorum of promises proposes.
    fairness: { phase1b: answers, phase2a: "weak", phase2b: answers },

    liveness: {
      /** Once the last ballot starts, no higher ballot can interrupt it, so a value is eventually chosen. */
      lastDecides: when(
        constants.live ?? false,
        leadsTo(
          (s) => s.messages.has({ type: "1a", bal: constants.ballots - 1 }),
          (s) => chosen(s).length > 0,
        ),
      ),
    },

    witnesses: {
      /** A majority of the acceptors votes for one value in one ballot. */
      chosen: (s) => chosen(s).length > 0,

      /** Dueling leaders: each gets a quorum of promises and is preempted by the next, so nothing is chosen yet. */
      duel: (s) =>
        chosen(s).length === 0 &&
        Ballot.every((bal) => Quorum.some((quorum) => quorum.every((acc) => promisesIn(s, bal).some((m) => m.acc === acc)))),

      /** A value is chosen even though a minority voted for a different one. */
      minorityOverruled: (s) =>
        chosen(s).length > 0 && s.messages.where({ type: "2b" }).some(({ val }) => !chosen(s).includes(val)),

      /** A later leader learns a chosen value from the promises, and the value is chosen again. */
      chosenAgain: when(constants.strict ?? false, (s) =>
        Value.some((val) => Ballot.count((bal) => chosenAt(s, bal, val)) > 1),
      ),
    },

    refines: {
      /** The 2b messages map to votes, and a promise maps to abandoning lower ballots. */
      voting: refinement(
        instance(voting, { acceptors: constants.acceptors, values: constants.values, ballots: constants.ballots }),
        (s) => ({
          acceptor: (acc) => ({
            votes: s.messages.where({ type: "2b", acc }).map(({ bal, val }) => ({ bal, val })),
            maxBal: s.acceptor[acc].maxBal,
          }),
        }),
      ),
    },

    // Real code resends its promises and proposals.
    repeatable: {
      phase1b: (s, { acc, m }) =>
        s.acceptor[acc].maxBal === m.bal && s.messages.where({ type: "1b", bal: m.bal, acc }).length > 0,
      phase2a: (s, { bal, val }) => s.messages.has({ type: "2a", bal, val }),
    },
  });
};
