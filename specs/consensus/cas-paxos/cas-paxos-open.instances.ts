// Instances of CAS Paxos with open clients, and mutants that its properties catch.
import { instancesOf, mutant } from "../../language/index.ts";
import { casPaxosOpen, casPaxosWithValues } from "./cas-paxos-open.ts";

export { casPaxosOpen };

const instance = instancesOf(import.meta.url);

/** A stuck proposer is not a bug here, because a real one would retry with a higher ballot. */
const deadlockAllowed = "the ballots have run out";

export const twoNodes = instance(
  casPaxosOpen,
  { nodes: 2, operations: ["put", "cas"], ballots: 2 },
  { name: "two-nodes", deadlockAllowed, expect: { states: 835, generated: 1_313, depth: 15 } },
);
export const putAndSwap = instance(
  casPaxosOpen,
  { nodes: 3, operations: ["put", "cas"], ballots: 2 },
  { name: "put-and-swap", symmetry: true, deadlockAllowed, expect: { states: 6_521, generated: 16_376, depth: 19 } },
);
export const threeOperations = instance(
  casPaxosOpen,
  { nodes: 3, operations: ["put", "cas", "get"], ballots: 3 },
  {
    name: "three-operations",
    default: false,
    symmetry: true,
    deadlockAllowed,
    expect: { states: 2_756_171, generated: 7_534_578, depth: 28 },
  },
);

// Instances that refine the linearizable register.

export const refined = instance(
  casPaxosOpen,
  { nodes: 3, operations: ["put", "cas"], ballots: 2, refines: true },
  { name: "refined", symmetry: true, deadlockAllowed, expect: { states: 6_521, generated: 16_376, depth: 19 } },
);
/** An operation can retry after another has seen or overwritten its value. One node is enough for that. */
export const retries = instance(
  casPaxosOpen,
  { nodes: 1, operations: ["put", "cas"], ballots: 3, refines: true },
  { name: "retries", deadlockAllowed, expect: { states: 2_091, generated: 3_139, depth: 15 } },
);
/** The variant that the implementation follows, in which an operation can delete the value. */
export const deletes = instance(
  casPaxosWithValues,
  { nodes: 3, operations: ["put", "cas"], writes: [0, null], ballots: 2, refines: true },
  { name: "deletes", symmetry: true, deadlockAllowed, expect: { states: 6_521, generated: 16_376, depth: 19 } },
);

export const reusesBallot = mutant(twoNodes, "a ballot is used for two operations", {
  actions: { prepare: { guard: { isUnused: () => true } } },
  breaks: "linearizable",
  after: 10,
});

export const asksMinority = mutant(putAndSwap, "a proposer is content with one promise", {
  actions: { accept: { guard: { isMajority: (_, { majority }) => majority.length > 0 } } },
  breaks: "linearizable",
  after: 12,
});

export const breaksPromise = mutant(twoNodes, "a node accepts a ballot below its promise", {
  actions: { accepted: { guard: (s, { node, m }) => m.ballot > s.node[node].accepted } },
  breaks: "promisesAreKept",
  after: 7,
});

export const neverFinishes = mutant(twoNodes, "no client gets a result", {
  actions: { finish: { when: false } },
  breaks: "everyoneIsAnswered",
  also: ["refused", "rescued"],
});

const { keys: Operation } = twoNodes.spec.state.proposal;

export const startsOnce = mutant(twoNodes, "only the put ever starts", {
  actions: { prepare: { guard: { waiting: (s, { op }) => op === Operation.values[0] && s.proposal[op].phase === "waiting" } } },
  breaks: "refused",
  also: ["everyoneIsAnswered", "rescued"],
});

export const oneAtATime = mutant(twoNodes, "an operation starts only when no other is running", {
  actions: {
    prepare: {
      guard: {
        waiting: (s, { op }) =>
          s.proposal[op].phase === "waiting" &&
          Operation.every((other) => s.proposal[other].phase === "waiting" || s.proposal[other].phase === "done"),
      },
    },
  },
  breaks: "rescued",
});

export const retriesChange = mutant(retries, "an operation retries after it has proposed a change", {
  actions: {
    retry: { guard: { unchanged: (s, { op }) => s.proposal[op].phase === "prepare" || s.proposal[op].phase === "accept" } },
  },
  breaks: "linearizableRegister",
  after: 9,
  also: ["linearizable"],
});

/** One of the three nodes may stop answering at any time. */
export const live = instance(
  casPaxosOpen,
  { nodes: 3, operations: ["put", "get"], ballots: 2, live: true },
  { name: "live", deadlockAllowed, outOfReach: ["refused"], expect: { states: 11_177, generated: 27_287, depth: 19 } },
);

export const asksAll = mutant(live, "a proposer waits for the promise of every node", {
  actions: { accept: { guard: { isMajority: (_, { majority }) => majority.length === live.spec.state.node.keys.size } } },
  breaks: "lastFinishes",
  after: 3,
});
