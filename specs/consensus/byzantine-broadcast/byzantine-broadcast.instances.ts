// Instances with one faulty node among four to six, two among seven, and one among three, which is too few nodes.
import { instancesOf, mutant } from "../../language/index.ts";
import { byzantineBroadcast } from "./byzantine-broadcast.ts";

export { byzantineBroadcast };

const instance = instancesOf(import.meta.url);

export const four = instance(
  byzantineBroadcast,
  { nodes: 4, faulty: 1 },
  { expect: { states: 148, generated: 595, depth: 10 } },
);
export const lyingSender = instance(
  byzantineBroadcast,
  { nodes: 4, faulty: 1, lyingSender: true },
  { expect: { states: 517, generated: 2_131, depth: 10 } },
);
export const seven = instance(
  byzantineBroadcast,
  { nodes: 7, faulty: 2, lyingSender: true },
  { default: false, expect: { states: 53_997, generated: 403_311, depth: 16 } },
);

// With n = 3f + 1, the thresholds n - f, 2f + 1 and more than (n + f)/2 coincide. Larger clusters distinguish them.
export const five = instance(
  byzantineBroadcast,
  { nodes: 5, faulty: 1 },
  { expect: { states: 916, generated: 5_969, depth: 13 } },
);
export const fiveLyingSender = instance(
  byzantineBroadcast,
  { nodes: 5, faulty: 1, lyingSender: true },
  { expect: { states: 3_321, generated: 21_849, depth: 13 } },
);
/** With six nodes, all three thresholds differ: 5, 3 and 4. */
export const sixLyingSender = instance(
  byzantineBroadcast,
  { nodes: 6, faulty: 1, lyingSender: true },
  { expect: { states: 85_617, generated: 856_331, depth: 16 } },
);

/** With n = 3f, one node can deliver a value while another waits forever for messages that never come. */
export const three = instance(
  byzantineBroadcast,
  { nodes: 3, faulty: 1 },
  { expect: { verdict: "violated", breaks: "totality", states: 10, generated: 13, depth: 7 } },
);
/** With n = 3f and lower thresholds, nodes can deliver different values. */
export const threeImpatient = instance(
  byzantineBroadcast,
  { nodes: 3, faulty: 1, lyingSender: true, impatient: true },
  { expect: { verdict: "violated", breaks: "agreement", states: 165, generated: 469, depth: 7 } },
);

const { keys: Correct } = lyingSender.spec.state.node;

export const trustsTheSender = mutant(lyingSender, "a node delivers what the sender sent, without asking the others", {
  actions: { deliver: { guard: (s, { n, value }) => s.node[n].delivered === null && s.node[n].echoed.has(value) } },
  breaks: "agreement",
  after: 4,
  also: ["totality"],
});
export const echoesAll = mutant(lyingSender, "a node echoes every value that it hears", {
  actions: { echo: { guard: { first: () => true } } },
  breaks: "totality",
  after: 10,
});
export const believesAnyone = mutant(four, "a node echoes what the sender did not send", {
  actions: { echo: { guard: { told: () => true } } },
  breaks: "integrity",
  after: 5,
  also: ["validity"],
});
export const doesNotJoin = mutant(lyingSender, "a node does not get ready because others are", {
  actions: {
    getReady: {
      guard: (s, { n, value }) => s.node[n].ready.size === 0 && Correct.every((other) => s.node[other].echoed.has(value)),
    },
  },
  breaks: "totality",
  after: 6,
});
export const silent = mutant(four, "a node may never announce that it is ready", {
  fairness: { echo: "weak", deliver: "weak" },
  breaks: "validity",
  after: 3,
  also: ["totality"],
});
export const neverReady = mutant(four, "no node ever gets ready", {
  actions: { getReady: { when: false }, deceivedGetReady: { when: false } },
  breaks: "everyoneDelivers",
  also: ["validity"],
});

const { keys: CorrectOfFive } = fiveLyingSender.spec.state.node;

/** With four nodes this mutation has no effect. With five, two sets of three echoes may share only the faulty node. */
export const fewEchoes = mutant(fiveLyingSender, "a node gets ready after 2f + 1 echoes", {
  actions: {
    deceivedGetReady: {
      guard: (s, { n, value }) =>
        s.node[n].ready.size === 0 && CorrectOfFive.count((other) => s.node[other].echoed.has(value)) + 1 >= 3,
    },
  },
  breaks: "agreement",
  after: 10,
  also: ["totality"],
});

export const thirteenLyingSender = instance(
  byzantineBroadcast,
  { nodes: 13, faulty: 4, lyingSender: true },
  { default: false, engine: "symbolic", expect: { states: 748_846_237, generated: 10_999_839_943 } },
);

export const joinsLiars = mutant(four, "a node gets ready because f nodes are", {
  // The faulty nodes alone are then enough.
  actions: { deceivedGetReady: { guard: (s, { n }) => s.node[n].ready.size === 0 } },
  breaks: "integrity",
  after: 3,
  also: ["totality", "validity"],
});

export const deliversEarly = mutant(lyingSender, "a node delivers once f + 1 nodes are ready", {
  actions: {
    deceivedDeliver: {
      guard: (s, { n, value }) => s.node[n].delivered === null && Correct.some((other) => s.node[other].ready.has(value)),
    },
  },
  breaks: "totality",
  after: 5,
});
