// Instances for every pair of write and read concerns. docs/explanation/tables/read-concerns.md lists what each pair guarantees.
import { instancesOf, mutant } from "../../language/index.ts";
import { readConcerns } from "./read-concerns.ts";
import { openReadConcerns } from "./read-concerns-open.ts";

export { readConcerns };

const instance = instancesOf(import.meta.url);

export const oneLocal = instance(
  readConcerns,
  { write: "1", read: "local", from: "any" },
  { name: "1-local", expect: { verdict: "violated", breaks: "readYourWrites", states: 105, generated: 237, depth: 4 } },
);
export const oneLocalLeader = instance(
  readConcerns,
  { write: "1", read: "local", from: "leader" },
  { name: "1-local-leader", expect: { verdict: "violated", breaks: "readYourWrites", states: 275, generated: 520, depth: 5 } },
);
export const oneMajority = instance(
  readConcerns,
  { write: "1", read: "majority", from: "any" },
  { name: "1-majority", expect: { verdict: "violated", breaks: "readYourWrites", states: 87, generated: 229, depth: 4 } },
);
export const oneMajorityLeader = instance(
  readConcerns,
  { write: "1", read: "majority", from: "leader" },
  {
    name: "1-majority-leader",
    expect: { verdict: "violated", breaks: "readYourWrites", states: 87, generated: 179, depth: 4 },
  },
);
export const oneLinearizable = instance(
  readConcerns,
  { write: "1", read: "linearizable", from: "leader" },
  { name: "1-linearizable", expect: { verdict: "violated", breaks: "readYourWrites", states: 186, generated: 381, depth: 5 } },
);
export const majorityLocal = instance(
  readConcerns,
  { write: "majority", read: "local", from: "any" },
  { name: "majority-local", expect: { verdict: "violated", breaks: "monotonicReads", states: 87, generated: 213, depth: 4 } },
);
export const majorityLocalLeader = instance(
  readConcerns,
  { write: "majority", read: "local", from: "leader" },
  {
    name: "majority-local-leader",
    expect: { verdict: "violated", breaks: "monotonicReads", states: 185, generated: 380, depth: 5 },
  },
);
export const majorityMajority = instance(
  readConcerns,
  { write: "majority", read: "majority", from: "any" },
  {
    name: "majority-majority",
    expect: { verdict: "violated", breaks: "readYourWrites", states: 353, generated: 991, depth: 6 },
  },
);
export const majorityMajorityLeader = instance(
  readConcerns,
  { write: "majority", read: "majority", from: "leader" },
  {
    name: "majority-majority-leader",
    expect: { verdict: "violated", breaks: "readYourWrites", states: 784, generated: 1_791, depth: 7 },
  },
);
export const majorityLinearizable = instance(
  readConcerns,
  { write: "majority", read: "linearizable", from: "leader" },
  { name: "majority-linearizable", expect: { states: 2_226, generated: 9_526, depth: 11 } },
);

export const fourMembers = instance(
  readConcerns,
  { write: "majority", read: "linearizable", from: "leader", members: 4 },
  { name: "four-members", expect: { states: 9_665, generated: 50_206, depth: 13 } },
);

/** Any number of clients read at will, and write twice in all. */
export const open = instance(
  openReadConcerns,
  { write: "majority", read: "linearizable", from: "leader", writes: 2 },
  { name: "open", expect: { states: 22_101, generated: 115_340, depth: 13 } },
);

export const unconfirmed = mutant(majorityLinearizable, "a leader answers without asking whether it still leads", {
  actions: { clientReads: { guard: { confirmed: () => true } } },
  breaks: "monotonicReads",
  after: 4,
  also: ["readYourWrites", "linearizable"],
});

const Member = majorityLinearizable.spec.state.member.keys;

export const confirmsEpochOnly = mutant(majorityLinearizable, "a majority confirms the leader, but need not have its value", {
  actions: {
    clientReads: {
      guard: { confirmed: (s, { m }) => Member.count((other) => s.member[other].epoch === s.member[m].epoch) >= 2 },
    },
  },
  breaks: "monotonicReads",
  after: 4,
  also: ["linearizable"],
});

export const halfIsMajority = mutant(fourMembers, "half of the members elect and confirm a leader", {
  actions: {
    memberIsElected: {
      effect: (s, { m, voters }) =>
        fourMembers.spec.actions.memberIsElected.effect(s, { m, voters: [m, voters.find((voter) => voter !== m)!] }),
    },
    clientReads: {
      guard: {
        confirmed: (s, { m }) =>
          fourMembers.spec.state.member.keys.count(
            (other) => s.member[other].epoch === s.member[m].epoch && s.member[other].value === s.member[m].value,
          ) >= 2,
      },
    },
  },
  breaks: "monotonicReads",
  after: 5,
  also: ["linearizable"],
});

export const commitsAlone = mutant(open, "a leader commits a write that no majority has", {
  actions: { leaderCommits: { guard: { replicated: () => true } } },
  breaks: "committedIsKept",
  after: 3,
  also: ["readYourWrites", "linearizable"],
});

export const tooEarly = mutant(majorityLinearizable, "a write is acknowledged when the leader has it", {
  actions: { clientIsAcknowledged: { guard: { stored: () => true } } },
  breaks: "readYourWrites",
  after: 4,
  also: ["linearizable"],
});

export const anyoneLeads = mutant(majorityLinearizable, "voters do not look at what the next leader has", {
  actions: { memberIsElected: { guard: { hasAll: () => true } } },
  breaks: "linearizable",
  after: 6,
  also: ["readYourWrites", "monotonicReads"],
});

export const stepsDown = mutant(majorityLinearizable, "a leader always votes, and so knows that it is replaced", {
  actions: {
    memberIsElected: {
      guard: {
        votes: (s, { m, voters }) => voters.includes(m) && !s.member[m].leads && voters.some((voter) => s.member[voter].leads),
      },
    },
  },
  breaks: "twoLeaders",
});

export const nobodyCommits = mutant(majorityLinearizable, "nobody learns that a write is on most members", {
  actions: { leaderCommits: { when: false } },
  breaks: "allDone",
});
