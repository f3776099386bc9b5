/**
 * Paxos Commit: resource managers (RMs) commit or abort together, and no single site holds their votes.
 *
 * In two-phase commit, only the transaction manager (TM) knows the RMs' votes, so its crash blocks them. Here, 2F+1 acceptors
 * store the votes. Each RM has one instance of Paxos, which chooses whether that RM is prepared or aborted. The RM proposes its
 * vote in ballot 0, which needs no phase 1. If the RM stays silent, any leader can start a higher ballot and get `aborted`
 * chosen, unless the acceptors report that the RM has prepared. The transaction commits if `prepared` is chosen in every
 * instance. paxos-commit-faults.ts adds acceptor crashes, and shows when they block the RMs.
 *
 * Source:     Gray and Lamport, "Consensus on Transaction Commit", ACM TODS 31(1), 2006, section 4 and the appendix. The
 *            actions and messages follow PaxosCommit.tla of tlaplus/Examples.
 * Simplified: As in PaxosCommit.tla, there is no Prepare message, and a leader is identified by its ballot. Messages are never
 *            lost, but may never be received. A crashed RM takes no more steps. Quorums are majorities.
 * Verified:   1,321,761 states with 2 RMs, 3 acceptors and 2 ballots, matching TLC (manifest.json of tlaplus/Examples).
 */
import type { Id, Read } from "../../language/index.ts";
import { ids, instance, mapOf, oneOf, range, record, refinement, sentMessages, spec } from "../../language/index.ts";
import { latestVotes, quorumsOf } from "../../quorums.ts";
import { transactionCommit } from "../transaction-commit.ts";

export interface PlainPaxosCommit {
  readonly resourceManagers: number;
  /** 2F+1 acceptors tolerate F crashes. */
  readonly acceptors: number;
  readonly ballots: number;
  /** The most messages that are ever sent. Needed if more than 512 are possible. */
  readonly maxMessages?: number;
}

export const plainPaxosCommit = ({ resourceManagers, acceptors, ballots, maxMessages }: PlainPaxosCommit) => {
  const RM = ids("rm", resourceManagers);
  const Acceptor = ids("acceptor", acceptors);
  const Ballot = range(0, ballots - 1);
  const BallotOrNone = range(-1, ballots - 1);
  const Vote = oneOf("prepared", "aborted");
  const VoteOrNone = oneOf("prepared", "aborted", "none");
  const { Quorum, byQuorum } = quorumsOf(Acceptor);

  const messages = sentMessages(
    {
      phase1a: { ins: RM, bal: Ballot },
      phase1b: { ins: RM, mbal: Ballot, bal: BallotOrNone, val: VoteOrNone, acc: Acceptor },
      /** In ballot 0, the RM sends this message itself. */
      phase2a: { ins: RM, bal: Ballot, val: Vote },
      phase2b: { ins: RM, bal: Ballot, val: Vote, acc: Acceptor },
      Commit: {},
      Abort: {},
    },
    maxMessages === undefined ? {} : { atMost: maxMessages },
  );

  const state = {
    rm: mapOf(RM, record({ state: oneOf("working", "prepared", "committed", "aborted") })),
    /** For each RM's instance: the highest ballot the acceptor has taken part in, and its latest vote's ballot and value. */
    acceptor: mapOf(Acceptor, record({ instance: mapOf(RM, record({ mbal: Ballot, bal: BallotOrNone, val: VoteOrNone })) })),
    messages,
  };
  type State = Read<typeof state>;

  const isChosen = (s: State, ins: Id<"rm">, val: "prepared" | "aborted") =>
    Ballot.some((bal) => byQuorum((acc) => s.messages.has({ type: "phase2b", ins, bal, val, acc })));

  /** Whether a quorum's promises let the leader propose `val`: the latest vote they report, or `aborted` if there is none. */
  const isSafe = (s: State, quorum: readonly Id<"acceptor">[], ins: Id<"rm">, mbal: number, val: "prepared" | "aborted") => {
    const promises = s.messages.where({ type: "phase1b", ins, mbal }).filter((m) => quorum.includes(m.acc));
    if (!quorum.every((acc) => promises.some((m) => m.acc === acc))) return false;
    const votes = latestVotes(promises, (m) => m.bal);
    return votes.length === 0 ? val === "aborted" : votes.some((m) => m.val === val);
  };

  return spec({
    name: "paxos-commit",

    state,

    symmetric: [RM, Acceptor],

    init: { rm: { state: "working" }, acceptor: { instance: { mbal: 0, bal: -1, val: "none" } }, messages: [] },

    actions: {
      // The RMs, each of which is the leader of ballot 0 in its own instance.

      rmPrepare: {
        params: { rm: RM },
        by: "rm",
        guard: (s, { rm }) => s.rm[rm].state === "working",
        effect: (s, { rm }) => {
          s.rm[rm].state = "prepared";
          s.messages.add({ type: "phase2a", ins: rm, bal: 0, val: "prepared" });
        },
      },

      rmChooseToAbort: {
        params: { rm: RM },
        by: "rm",
        guard: (s, { rm }) => s.rm[rm].state === "working",
        effect: (s, { rm }) => {
          s.rm[rm].state = "aborted";
          s.messages.add({ type: "phase2a", ins: rm, bal: 0, val: "aborted" });
        },
      },

      rmReceiveCommit: {
        params: { rm: RM },
        by: "rm",
        guard: (s) => s.messages.has({ type: "Commit" }),
        effect: (s, { rm }) => {
          s.rm[rm].state = "committed";
        },
      },

      rmReceiveAbort: {
        params: { rm: RM },
        by: "rm",
        guard: (s) => s.messages.has({ type: "Abort" }),
        effect: (s, { rm }) => {
          s.rm[rm].state = "aborted";
        },
      },

      // The acceptors, which run Paxos in each instance.

      phase1b: {
        when: ballots > 1,
        params: { acc: Acceptor, m: messages.any("phase1a") },
        by: "acc",
        guard: { greater: (s, { acc, m }) => m.bal > s.acceptor[acc].instance[m.ins].mbal },
        effect: (s, { acc, m }) => {
          const { bal, val } = s.acceptor[acc].instance[m.ins];
          s.acceptor[acc].instance[m.ins].mbal = m.bal;
          s.messages.add({ type: "phase1b", ins: m.ins, mbal: m.bal, bal, val, acc });
        },
      },

      phase2b: {
        params: { acc: Acceptor, m: messages.any("phase2a") },
        by: "acc",
        guard: { notGivenUp: (s, { acc, m }) => m.bal >= s.acceptor[acc].instance[m.ins].mbal },
        effect: (s, { acc, m }) => {
          s.acceptor[acc].instance[m.ins].mbal = m.bal;
          s.acceptor[acc].instance[m.ins].bal = m.bal;
          s.acceptor[acc].instance[m.ins].val = m.val;
          s.messages.add({ type: "phase2b", ins: m.ins, bal: m.bal, val: m.val, acc });
        },
      },

      // The leaders. Any process that believes a leader is needed can act as one.

      /** A leader starts a higher ballot in an RM's instance, to get a value chosen there. */
      phase1a: {
        when: ballots > 1,
        params: { bal: Ballot, rm: RM },
        guard: (_, { bal }) => bal > 0,
        effect: (s, { bal, rm }) => s.messages.add({ type: "phase1a", ins: rm, bal }),
      },

      phase2a: {
        when: ballots > 1,
        params: { bal: Ballot, rm: RM, val: Vote },
        guard: {
          nothingProposed: (s, { bal, rm }) => bal > 0 && s.messages.where({ type: "phase2a", ins: rm, bal }).length === 0,
          valueSafe: (s, { bal, rm, val }) => Quorum.some((quorum) => isSafe(s, quorum, rm, bal, val)),
        },
        effect: (s, { bal, rm, val }) => s.messages.add({ type: "phase2a", ins: rm, bal, val }),
      },

      decideCommit: {
        guard: (s) => RM.every((rm) => isChosen(s, rm, "prepared")),
        effect: (s) => s.messages.add({ type: "Commit" }),
      },

      decideAbort: {
        guard: (s) => RM.some((rm) => isChosen(s, rm, "aborted")),
        effect: (s) => s.messages.add({ type: "Abort" }),
      },
    },

    invariants: {
      /** Atomicity: no RM aborts if another commits. */
      consistent: (s) => !(RM.some((rm) => s.rm[rm].state === "aborted") && RM.some((rm) => s.rm[rm].state === "committed")),
    },

    witnesses: {
      /** Every RM commits. */
      everyoneCommits: (s) => RM.every((rm) => s.rm[rm].state === "committed"),
      everyoneAborts: (s) => RM.every((rm) => s.rm[rm].state === "aborted"),
    },

    refines: {
      transactionCommit: refinement(instance(transactionCommit, { resourceManagers }), (s) => ({ rm: (rm) => s.rm[rm] })),
    },
  });
};
