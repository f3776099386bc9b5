// Small instances of Paxos Commit with and without crashes, and mutants that its properties catch.
import { instancesOf, mutant } from "../../language/index.ts";
import { latestVotes } from "../../quorums.ts";
import { paxosCommit } from "./paxos-commit-faults.ts";

export { paxosCommit };

const instance = instancesOf(import.meta.url);

/** States and depth match TLC's for PaxosCommit.cfg (tlaplus/Examples, transaction_commit/manifest.json). */
export const published = instance(
  paxosCommit,
  { resourceManagers: 2, acceptors: 3, ballots: 2 },
  { default: false, expect: { states: 1_321_761, generated: 15_141_813, depth: 28 } },
);
export const oneManager = instance(
  paxosCommit,
  { resourceManagers: 1, acceptors: 3, ballots: 2 },
  { expect: { states: 1_461, generated: 8_789, depth: 15 } },
);
/** Without failures, ballot 0 is enough. */
export const oneBallot = instance(
  paxosCommit,
  { resourceManagers: 2, acceptors: 3, ballots: 1 },
  { expect: { states: 545, generated: 4_109, depth: 12 } },
);

/** With three ballots, a leader can be told of conflicting votes, and must take the latest. */
export const threeBallots = instance(
  paxosCommit,
  { resourceManagers: 1, acceptors: 3, ballots: 3 },
  { name: "three-ballots", symmetry: true, expect: { states: 12_946, generated: 95_296, depth: 23 } },
);

/** F = 0, which refines two-phase commit. */
export const oneAcceptor = instance(
  paxosCommit,
  { resourceManagers: 2, acceptors: 1, ballots: 2 },
  { expect: { states: 1_425, generated: 9_612, depth: 16 } },
);

/** F = 0, with only the runs in which the acceptor takes no more votes after the decision, like the textbook's TM. */
export const twoPhase = instance(
  paxosCommit,
  { resourceManagers: 2, acceptors: 1, ballots: 2 },
  {
    name: "two-phase",
    allow: {
      tmDecidesOnce: ({ messages }, _after, { name }) =>
        name !== "phase2b" || !(messages.has({ type: "Commit" }) || messages.has({ type: "Abort" })),
    },
    expect: { states: 1_425, generated: 9_612, depth: 16 },
  },
);

/** F = 1: any one acceptor may crash, and the RM may or may not vote. */
export const oneFault = instance(
  paxosCommit,
  { resourceManagers: 1, acceptors: 3, ballots: 2, faults: 1, live: true },
  { name: "one-fault", expect: { states: 5_844, generated: 34_406, depth: 16 } },
);
/** F = 1 with two RMs: any one acceptor may crash at any time. This takes a few minutes to check. */
export const oneFaultAnyTime = instance(
  paxosCommit,
  { resourceManagers: 2, acceptors: 3, ballots: 2, faults: 1, live: true },
  { name: "one-fault-2", default: false, expect: { states: 5_287_044, generated: 55_259_964, depth: 29 } },
);
/** The leader of ballot 1 may crash at any point, and so may one acceptor. The leader of ballot 2 finishes. */
export const leaderCrashes = instance(
  paxosCommit,
  { resourceManagers: 1, acceptors: 3, ballots: 3, faults: 1, live: true },
  { name: "leader-crashes", default: false, expect: { states: 267_572, generated: 1_930_710, depth: 24 } },
);
/** An even number of acceptors, half of which are not a majority. The RM votes, and the leader of ballot 1 may crash. */
export const twoAcceptors = instance(
  paxosCommit,
  { resourceManagers: 1, acceptors: 2, ballots: 3, live: true, allVote: true },
  { name: "two-acceptors", expect: { states: 1_159, generated: 6_194, depth: 18 } },
);
const { init, state } = published.spec;
const [, , third] = state.acceptor.keys.values;
/**
 * A version that takes seconds, because one acceptor is down from the start. Either RM may stay silent while the other waits.
 */
export const oneMissing = instance(
  paxosCommit,
  { resourceManagers: 2, acceptors: 3, ballots: 2, live: true },
  {
    name: "one-missing",
    init: { ...init, acceptor: (acc) => ({ up: acc !== third, instance: { mbal: 0, bal: -1, val: "none" } }) },
    expect: { states: 10_821, generated: 84_690, depth: 22 },
  },
);
/** F = 0, which is two-phase commit: a crash of the TM blocks the RMs. */
export const blocked = instance(
  paxosCommit,
  { resourceManagers: 2, acceptors: 1, ballots: 2, faults: 1, live: true },
  {
    name: "blocked",
    expect: { verdict: "violated", breaks: "decides", states: 2_850, generated: 17_978, depth: 17 },
  },
);
/** Like `blocked`, but all RMs vote. They still block, because a prepared RM may not abort unilaterally. */
export const inDoubt = instance(
  paxosCommit,
  { resourceManagers: 2, acceptors: 1, ballots: 2, faults: 1, live: true, allVote: true },
  { name: "in-doubt", expect: { verdict: "violated", breaks: "decides", states: 2_850, generated: 17_978, depth: 17 } },
);

const { keys: RM } = twoPhase.spec.state.rm;

export const overrules = mutant(oneManager, "a leader proposes to abort, whatever the acceptors report", {
  actions: {
    phase2a: {
      guard: {
        valueSafe: (s, { bal, rm, val }) =>
          val === "aborted" && s.messages.where({ type: "phase1b", ins: rm, mbal: bal }).length > 1,
      },
    },
  },
  breaks: "transactionCommit",
  after: 13,
});

export const asksOne = mutant(oneManager, "a leader is content with one acceptor's promise", {
  actions: {
    phase2a: {
      guard: {
        valueSafe: (s, { bal, rm, val }) =>
          s.messages
            .where({ type: "phase1b", ins: rm, mbal: bal })
            .some((m) => (m.val === "none" ? val === "aborted" : m.val === val)),
      },
    },
  },
  breaks: "transactionCommit",
  after: 12,
});

export const decidesAlone = mutant(oneBallot, "an RM that has prepared aborts alone", {
  actions: { rmChooseToAbort: { guard: (s, { rm }) => s.rm[rm].state === "working" || s.rm[rm].state === "prepared" } },
  breaks: "consistent",
  after: 9,
  also: ["transactionCommit"],
});

export const commitsEarly = mutant(oneBallot, "the leader commits when one RM is known to have prepared", {
  actions: {
    decideCommit: {
      guard: (s) => RM.some((ins) => s.messages.where({ type: "phase2b", ins, val: "prepared" }).length > 1),
    },
  },
  breaks: "consistent",
  after: 6,
  also: ["transactionCommit"],
});

export const skipsAcceptor = mutant(twoPhase, "the leader commits before the acceptors know the votes", {
  actions: {
    decideCommit: {
      guard: (s) => RM.every((ins) => s.messages.has({ type: "phase2a", ins, bal: 0, val: "prepared" })),
    },
  },
  breaks: "twoPhaseCommit",
  after: 3,
  also: ["consistent", "transactionCommit"],
});

const { phase1a: _, ...withoutLeader } = oneFault.spec.fairness ?? {};
export const nobodyLeads = mutant(oneFault, "nobody takes over the instance of a silent RM", {
  fairness: withoutLeader,
  breaks: "decides",
  after: 0,
});

/** The acceptors have promised the last ballot, so they reject the RM's vote, and the RM stays in doubt. */
const { phase2a: _phase2a, ...withoutProposal } = twoAcceptors.spec.fairness ?? {};
export const lastLeaderCrashes = mutant(twoAcceptors, "the last leader interrupts the others and then crashes", {
  fairness: withoutProposal,
  breaks: "decides",
  after: 4,
});

const { keys: AcceptorOfTwo } = twoAcceptors.spec.state.acceptor;

export const countsHalf = mutant(twoAcceptors, "the leader takes half of the acceptors for a majority", {
  actions: {
    phase2a: {
      guard: {
        valueSafe: (s, { bal, rm, val }) => {
          const promises = s.messages.where({ type: "phase1b", ins: rm, mbal: bal });
          const [latest] = latestVotes(promises, (m) => m.bal);
          return 2 * promises.length >= AcceptorOfTwo.size && val === (latest?.val ?? "aborted");
        },
      },
    },
    decideCommit: {
      guard: (s) => 2 * s.messages.where({ type: "phase2b", bal: 0, val: "prepared" }).length >= AcceptorOfTwo.size,
    },
  },
  breaks: "transactionCommit",
  after: 11,
});

export const neverCommits = mutant(oneBallot, "the leader never decides to commit", {
  actions: { decideCommit: { when: false } },
  breaks: "everyoneCommits",
});

export const neverAborts = mutant(oneBallot, "neither an RM nor the leader may choose to abort", {
  actions: { rmChooseToAbort: { when: false }, decideAbort: { when: false } },
  breaks: "everyoneAborts",
});

export const withFiveManagers = instance(
  paxosCommit,
  { resourceManagers: 5, acceptors: 3, ballots: 2 },
  { default: false, engine: "symbolic", expect: { states: 1_642_935_918_270_801, generated: Number(47_335_386_633_269_775n) } },
);

export const anyVoteDecides = mutant(threeBallots, "a leader may propose any reported vote", {
  actions: {
    phase2a: {
      guard: {
        valueSafe: (s, { bal, rm, val }) => {
          const promises = s.messages.where({ type: "phase1b", ins: rm, mbal: bal });
          const votes = promises.filter((m) => m.bal >= 0);
          return promises.length >= 2 && (votes.length === 0 ? val === "aborted" : votes.some((m) => m.val === val));
        },
      },
    },
  },
  breaks: "transactionCommit",
  after: 18,
});

export const breaksPromise = mutant(oneManager, "an acceptor accepts a ballot below its promise", {
  actions: { phase2b: { guard: { notGivenUp: () => true } } },
  breaks: "transactionCommit",
  after: 13,
});

export const abortsOnTimeout = mutant(oneBallot, "a leader announces an abort that the acceptors have not chosen", {
  actions: { decideAbort: { guard: () => true } },
  breaks: "consistent",
  after: 10,
  also: ["transactionCommit"],
});

export const proposesTwice = mutant(oneManager, "a leader proposes two values in one ballot", {
  actions: { phase2a: { guard: { nothingProposed: (_, { bal }) => bal > 0 } } },
  breaks: "transactionCommit",
  after: 16,
});
