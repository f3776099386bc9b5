// Instances of CAS Paxos in which a node loses its disk, and mutants whose shortcuts lose a write.
import { instancesOf, mutant } from "../../language/index.ts";
import { casPaxosReplacement } from "./cas-paxos-replacement.ts";

export { casPaxosReplacement };

const instance = instancesOf(import.meta.url);

const deadlockAllowed = "the ballots have run out";

export const twoNodes = instance(
  casPaxosReplacement,
  { nodes: 2, clients: [["put"]], ballots: [1, 1] },
  { name: "two-nodes", deadlockAllowed, expect: { states: 787, generated: 1_349, depth: 15 } },
);
export const putThenGet = instance(
  casPaxosReplacement,
  { nodes: 3, clients: [["put", "get"]], ballots: [1, 1] },
  { name: "put-then-get", symmetry: true, deadlockAllowed, expect: { states: 11_288, generated: 32_551, depth: 25 } },
);
export const swaps = instance(
  casPaxosReplacement,
  { nodes: 3, clients: [["cas"], ["cas"]], ballots: [1, 2, 1] },
  {
    name: "swaps",
    symmetry: true,
    deadlockAllowed,
    default: false,
    expect: { states: 312_326, generated: 973_627, depth: 29 },
  },
);

export const countsAtOnce = mutant(putThenGet, "a node counts before it has caught up", {
  actions: { promise: { guard: { caughtUp: () => true } } },
  breaks: "linearizable",
  after: 15,
});

export const hearsOne = mutant(putThenGet, "a node catches up from one other", {
  actions: { join: { guard: { heard: (s) => s.lost.told.size > 0 } } },
  breaks: "linearizable",
  after: 19,
});

export const countsLostVote = mutant(putThenGet, "a proposer goes on counting the vote of the lost disk", {
  actions: { finish: { guard: { counted: () => true } } },
  breaks: "linearizable",
  after: 20,
});

export const collectsEarly = mutant(putThenGet, "a node collects values before every proposer knows of the loss", {
  actions: { tell: { guard: { fenced: () => true } } },
  breaks: "linearizable",
  after: 18,
});

export const waitsForItself = mutant(twoNodes, "a node waits until all have told, itself included", {
  actions: { join: { guard: { heard: (s) => s.lost.told.size === 2 } } },
  breaks: "replaced",
});
