// Instances and mutants of CAS Paxos with two or three clients.
import { instancesOf, mutant } from "../../language/index.ts";
import { casPaxos } from "./cas-paxos.ts";

export { casPaxos };

const instance = instancesOf(import.meta.url);

/** A stuck proposer is not a bug here, because a real one would retry with a higher ballot. */
const deadlockAllowed = "the ballots have run out";

/** Small enough for the reference engine. */
export const twoNodes = instance(
  casPaxos,
  { nodes: 2, clients: [["cas"], ["cas"]], ballots: [1, 2, 1] },
  { name: "two-nodes", deadlockAllowed, expect: { states: 583, generated: 985, depth: 18 } },
);
export const swaps = instance(
  casPaxos,
  { nodes: 3, clients: [["cas"], ["cas"]], ballots: [1, 2, 1] },
  { name: "swaps", symmetry: true, deadlockAllowed, expect: { states: 7_237, generated: 18_895, depth: 23 } },
);
export const readsTwice = instance(
  casPaxos,
  { nodes: 3, clients: [["put"], ["get", "get"]], ballots: [1, 2, 2] },
  {
    name: "reads-twice",
    symmetry: true,
    deadlockAllowed,
    outOfReach: ["refused"],
    expect: { states: 47_806, generated: 122_100, depth: 28 },
  },
);
/** A read-modify-write: the client reads, then writes only if nobody else has written in between. */
export const readThenSwap = instance(
  casPaxos,
  { nodes: 3, clients: [["get", "cas"], ["cas"]], ballots: [1, 2, 1] },
  { name: "read-then-swap", symmetry: true, deadlockAllowed, expect: { states: 50_231, generated: 130_142, depth: 28 } },
);
export const threeClients = instance(
  casPaxos,
  { nodes: 3, clients: [["cas"], ["put"], ["get"]], ballots: [2, 1, 3] },
  {
    name: "three-clients",
    default: false,
    symmetry: true,
    deadlockAllowed,
    expect: { states: 79_083, generated: 220_539, depth: 28 },
  },
);

export const lostUpdate = mutant(swaps, "a proposer does not look at the values that the promises report", {
  actions: {
    accept: {
      effect: (s, { op }) => {
        s.proposal[op].phase = "accept";
        s.proposal[op].changes = true;
        s.proposal[op].value = op;
        s.messages.add({ type: "Accept", ballot: s.proposal[op].ballot, value: op });
      },
    },
  },
  breaks: "linearizable",
  after: 14,
  also: ["refused", "rescued"],
});

export const triesAgain = mutant(swaps, "a change is tried again that may have happened", {
  actions: { retry: { guard: { unchanged: (s, { op }) => s.proposal[op].phase === "accept" } } },
  breaks: "linearizable",
  after: 12,
});

export const tellsAtOnce = mutant(readsTwice, "a client is told a value that only a minority may hold", {
  actions: { finish: { guard: { accepted: () => true } } },
  breaks: "linearizable",
  after: 10,
});

export const skipsWriteBack = mutant(readsTwice, "a read returns before its value is written back", {
  actions: {
    finish: {
      guard: {
        accepted: (s, { op }) => {
          const { changes, ballot } = s.proposal[op];
          return !changes || 2 * s.messages.where({ type: "Accepted", ballot }).length > readsTwice.spec.state.node.keys.size;
        },
      },
    },
  },
  breaks: "linearizable",
  after: 15,
});

export const breaksPromise = mutant(swaps, "a node accepts what is older than its promise", {
  actions: { accepted: { guard: (s, { node, m }) => m.ballot > s.node[node].accepted } },
  breaks: "promisesAreKept",
  after: 7,
  also: ["linearizable"],
});

export const acceptsNothing = mutant(swaps, "a node accepts only what is newer than its promise", {
  actions: { accepted: { guard: (s, { node, m }) => m.ballot > s.node[node].promised } },
  breaks: "everyoneIsAnswered",
  also: ["refused", "rescued"],
});

export const beginsOnce = mutant(swaps, "only one operation ever begins", {
  actions: {
    prepare: {
      guard: {
        next: (s, { op }) =>
          swaps.spec.state.proposal.keys.every((other) => other === op || s.proposal[other].phase === "waiting") &&
          s.proposal[op].phase === "waiting",
      },
    },
  },
  breaks: "refused",
  also: ["everyoneIsAnswered", "rescued"],
});

export const waitsForWriter = mutant(swaps, "an operation begins when the one before is finished", {
  actions: {
    prepare: {
      guard: {
        next: (s, { op }) =>
          s.proposal[op].phase === "waiting" &&
          swaps.spec.state.proposal.keys.every(
            (other) => s.proposal[other].phase === "waiting" || s.proposal[other].phase === "done",
          ),
      },
    },
  },
  breaks: "rescued",
});

/** One of the three nodes may stop answering at any time. */
export const live = instance(
  casPaxos,
  { nodes: 3, clients: [["cas"], ["cas"]], ballots: [1, 2, 1], live: true },
  { name: "live", deadlockAllowed, expect: { states: 37_057, generated: 95_435, depth: 23 } },
);

export const waitsForAll = mutant(live, "a proposer waits until every node has accepted", {
  actions: {
    finish: {
      guard: {
        accepted: (s, { op }) =>
          s.messages.where({ type: "Accepted", ballot: s.proposal[op].ballot }).length === live.spec.state.node.keys.size,
      },
    },
  },
  breaks: "lastFinishes",
  after: 6,
});

const { keys: NodeOfTwo } = twoNodes.spec.state.node;

/** With three nodes, half of them rounds up to a majority, so only an even number shows this bug. */
export const countsHalf = mutant(twoNodes, "a proposer takes half of the nodes for a majority", {
  actions: {
    accept: {
      guard: {
        promised: (s, { op }) =>
          2 * s.messages.where({ type: "Promise", ballot: s.proposal[op].ballot }).length >= NodeOfTwo.size,
      },
    },
    finish: {
      guard: {
        accepted: (s, { op }) =>
          2 * s.messages.where({ type: "Accepted", ballot: s.proposal[op].ballot }).length >= NodeOfTwo.size,
      },
    },
  },
  breaks: "linearizable",
  after: 10,
});
