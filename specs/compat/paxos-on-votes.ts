// The consensus layer of Paxos Commit: one Paxos instance for each resource manager (RM), all with the same acceptors. Each
// instance chooses whether its RM is prepared or aborted. See paxos-commit.ts for the source and the simplifications.
import type { Action, Domain, Id, Read } from "../language/index.ts";
import { boolean, mapOf, oneOf, range, record, sentMessages } from "../language/index.ts";
import { latestVotes, quorumsOf } from "../quorums.ts";

export const paxosOnVotes = (RM: Domain<Id<"rm">>, Acceptor: Domain<Id<"acceptor">>, ballots: number) => {
  const Ballot = range(0, ballots - 1);
  const BallotOrNone = range(-1, ballots - 1);
  const Vote = oneOf("prepared", "aborted");
  const VoteOrNone = oneOf("prepared", "aborted", "none");
  const { Quorum, byQuorum } = quorumsOf(Acceptor);
  const isRecoverable = ballots > 1;

  const acceptor = mapOf(
    Acceptor,
    record({
      up: boolean,
      /** For each RM's instance: the highest ballot that the acceptor has joined, and the ballot and value of its last vote. */
      instance: mapOf(RM, record({ mbal: Ballot, bal: BallotOrNone, val: VoteOrNone })),
    }),
  );

  const messages = sentMessages({
    phase1a: { ins: RM, bal: Ballot },
    phase1b: { ins: RM, mbal: Ballot, bal: BallotOrNone, val: VoteOrNone, acc: Acceptor },
    /** In ballot 0, the RM itself sends this message. */
    phase2a: { ins: RM, bal: Ballot, val: Vote },
    phase2b: { ins: RM, bal: Ballot, val: Vote, acc: Acceptor },
    Commit: {},
    Abort: {},
  });

  const state = { acceptor, messages };
  type State = Read<typeof state>;

  const isChosen = (s: State, ins: Id<"rm">, val: "prepared" | "aborted") =>
    Ballot.some((bal) => byQuorum((acc) => s.messages.has({ type: "phase2b", ins, bal, val, acc })));

  /** Whether the leader may propose `val`: it must be the latest vote that the promises report, or "aborted" if none does. */
  const isSafe = (promises: readonly { bal: number; val: string }[], val: "prepared" | "aborted") => {
    const votes = latestVotes(promises, (m) => m.bal);
    return votes.length === 0 ? val === "aborted" : votes.some((m) => m.val === val);
  };

  /** An identity function that gives the actions their state type. */
  const typed = <A>(some: { readonly [K in keyof A]: Action<typeof state, A[K]> }) => some;

  const actions = typed({
    // The acceptors follow Paxos in each instance.

    phase1b: {
      when: isRecoverable,
      params: { acc: Acceptor, m: messages.any("phase1a") },
      by: "acc",
      guard: {
        up: (s, { acc }) => s.acceptor[acc].up,
        greater: (s, { acc, m }) => m.bal > s.acceptor[acc].instance[m.ins].mbal,
      },
      effect: (s, { acc, m }) => {
        const { bal, val } = s.acceptor[acc].instance[m.ins];
        s.acceptor[acc].instance[m.ins].mbal = m.bal;
        s.messages.add({ type: "phase1b", ins: m.ins, mbal: m.bal, bal, val, acc });
      },
    },

    phase2b: {
      params: { acc: Acceptor, m: messages.any("phase2a") },
      by: "acc",
      guard: {
        up: (s, { acc }) => s.acceptor[acc].up,
        notGivenUp: (s, { acc, m }) => m.bal >= s.acceptor[acc].instance[m.ins].mbal,
      },
      effect: (s, { acc, m }) => {
        s.acceptor[acc].instance[m.ins].mbal = m.bal;
        s.acceptor[acc].instance[m.ins].bal = m.bal;
        s.acceptor[acc].instance[m.ins].val = m.val;
        s.messages.add({ type: "phase2b", ins: m.ins, bal: m.bal, val: m.val, acc });
      },
    },

    // The leader. Any process that believes a leader is needed may act as one.

    /** A leader starts a higher ballot, to complete an instance that has not chosen a value. */
    phase1a: {
      when: isRecoverable,
      params: { bal: Ballot, rm: RM },
      guard: (_, { bal }) => bal > 0,
      effect: (s, { bal, rm }) => s.messages.add({ type: "phase1a", ins: rm, bal }),
    },

    phase2a: {
      when: isRecoverable,
      params: { bal: Ballot, rm: RM, val: Vote },
      guard: {
        nothingProposed: (s, { bal, rm }) => bal > 0 && s.messages.where({ type: "phase2a", ins: rm, bal }).length === 0,
        valueSafe: (s, { bal, rm, val }) =>
          Quorum.some((quorum) => {
            const promises = s.messages.where({ type: "phase1b", ins: rm, mbal: bal }).filter((m) => quorum.includes(m.acc));
            return promises.length === quorum.length && isSafe(promises, val);
          }),
      },
      effect: (s, { bal, rm, val }) => s.messages.add({ type: "phase2a", ins: rm, bal, val }),
    },
  });

  return { state, actions, isChosen, isRecoverable };
};
