// Two proposers, three acceptors, and one or two learners, with and without crashes of proposers.
import { ids, instancesOf, mutant, restarts } from "../../language/index.ts";
import { paxosRoles } from "./paxos-roles.ts";

export { paxosRoles };

const instance = instancesOf(import.meta.url);

export const twoAcceptors = instance(
  paxosRoles,
  { proposers: 2, acceptors: 2, learners: 2, ballots: 2 },
  { name: "two-acceptors", expect: { states: 888, generated: 5_415, depth: 23 } },
);
export const oneLearner = instance(
  paxosRoles,
  { proposers: 2, acceptors: 3, learners: 1, ballots: 2 },
  { name: "one-learner", expect: { states: 31_752, generated: 203_453, depth: 26 } },
);
export const twoLearners = instance(
  paxosRoles,
  { proposers: 2, acceptors: 3, learners: 2, ballots: 2 },
  { name: "two-learners", default: false, expect: { states: 224_714, generated: 2_163_817, depth: 29 } },
);
export const crashes = instance(
  paxosRoles,
  { proposers: 2, acceptors: 3, learners: 1, ballots: 2, crashes: true },
  { name: "crashes", expect: { states: 74_171, generated: 617_183, depth: 26 } },
);

const [a1, , a3] = ids("acceptor", 3).values;

/**
 * The proposer of a third ballot can be told of two different votes. To stay small, the first acceptor takes no part in the
 * second ballot, and the third acceptor in the others.
 */
export const threeBallots = instance(
  paxosRoles,
  { proposers: 2, acceptors: 3, learners: 1, ballots: 3 },
  {
    name: "three-ballots",
    allow: {
      quorums: (_before, _after, { name, args }) =>
        (name !== "promise" && name !== "vote") || args.acc !== (args.m.bal === 1 ? a1 : a3),
    },
    expect: { states: 4_243, generated: 31_262, depth: 28 },
  },
);

const { proposer, learner } = crashes.spec.state;
const [first, second] = learner.values.fields.learned.values.slice(1);
const own = (p: number) => (p === 0 ? first : second);

export const sameBallot = mutant(crashes, "a proposer that restarts continues its ballot", {
  actions: { restart: restarts(proposer, { phase: "asking", promised: [], latest: -1, value: null }) },
  breaks: "paxos",
  after: 18,
  also: ["learnedIsChosen", "learnedStays", "consensus"],
});

export const ownValue = mutant(twoAcceptors, "a proposer proposes its own value, whatever the promises report", {
  actions: {
    propose: {
      effect: (s, { p }) => {
        s.proposer[p].phase = "proposed";
        s.messages.add({ type: "2a", bal: s.proposer[p].bal, val: own(p)! });
      },
    },
  },
  breaks: "sameLearned",
  after: 20,
  also: ["learnedStays", "paxos", "consensus"],
});

export const forgetsLearned = mutant(twoAcceptors, "a learner forgets what it has learned when it hears of a new ballot", {
  actions: {
    learn: {
      effect: (s, { l, m }) => {
        const self = s.learner[l];
        if (m.bal > self.bal) {
          self.voters.clear();
          self.learned = null;
        }
        self.bal = m.bal;
        self.voters.add(m.acc);
        if (self.voters.size === 2) self.learned = m.val;
      },
    },
  },
  breaks: "learnedStays",
  after: 18,
});

export const neverVotes = mutant(twoAcceptors, "no acceptor votes", {
  actions: { vote: { when: false } },
  breaks: "learned",
  also: ["adopted"],
});

export const oneProposer = mutant(twoAcceptors, "only the first proposer asks", {
  actions: { ask: { guard: { own: (_s, { p, bal }) => p === 0 && bal === 0 } } },
  breaks: "adopted",
});

export const lastReportDecides = mutant(threeBallots, "a proposer takes the vote that was reported last, whatever its ballot", {
  actions: {
    receivePromise: {
      effect: (s, { p, m }) => {
        s.proposer[p].promised.add(m.acc);
        if (m.mval !== null) s.proposer[p].value = m.mval;
      },
    },
  },
  breaks: "paxos",
  after: 20,
  also: ["learnedStays", "consensus"],
});

export const firstValue = mutant(twoAcceptors, "a proposer that is free to choose proposes the first value, not its client's", {
  actions: {
    propose: {
      effect: (s, { p }) => {
        s.proposer[p].phase = "proposed";
        s.messages.add({ type: "2a", bal: s.proposer[p].bal, val: s.proposer[p].value ?? first! });
      },
    },
  },
  breaks: "validity",
  after: 6,
  also: ["consensus"],
});

export const asksNobody = mutant(twoAcceptors, "a proposer does not wait for promises", {
  actions: { propose: { guard: { promised: () => true } } },
  breaks: "consensus",
  after: 8,
  also: ["sameLearned", "learnedStays", "paxos"],
});

/** With three acceptors, half of them rounds up to a majority, so only an even number shows this bug. */
export const learnsFromHalf = mutant(twoAcceptors, "a learner takes the votes of half of the acceptors for a majority", {
  actions: {
    learn: {
      effect: (s, { l, m }) => {
        const self = s.learner[l];
        if (m.bal > self.bal) self.voters.clear();
        self.bal = m.bal;
        self.voters.add(m.acc);
        if (2 * self.voters.size >= twoAcceptors.spec.state.acceptor.keys.size) self.learned = m.val;
      },
    },
  },
  breaks: "learnedIsChosen",
  after: 8,
});

export const countsOldPromise = mutant(twoAcceptors, "a proposer counts a promise for another ballot", {
  actions: { receivePromise: { guard: { current: (s, { p, m }) => m.bal <= s.proposer[p].bal } } },
  breaks: "consensus",
  after: 14,
  also: ["sameLearned", "learnedStays", "paxos"],
});
