// Instances of a quorum register that loses a disk, and mutants whose shortcuts lose a write.
import { instancesOf, mutant } from "../../language/index.ts";
import { quorumReplacement } from "./quorum-replacement.ts";

export { quorumReplacement };

const instance = instancesOf(import.meta.url);

export const three = instance(
  quorumReplacement,
  { replicas: 3, write: 2, read: 2, clients: [["write", "read"]] },
  { name: "3-2-2", expect: { states: 1_891, generated: 6_337, depth: 15 } },
);
export const writeBack = instance(
  quorumReplacement,
  { replicas: 3, write: 2, read: 2, readFirst: true, writeBack: true, clients: [["write"], ["read"]] },
  { name: "write-back", expect: { states: 22_572, generated: 101_638, depth: 21 } },
);
/** With five replicas, the recovering replica does not need a response from every other. */
export const five = instance(
  quorumReplacement,
  { replicas: 5, write: 3, read: 3, clients: [["write", "read"]] },
  { name: "5-3-3", default: false, expect: { states: 109_337, generated: 656_689, depth: 19 } },
);

/** With W below a majority, a replica must hear from more than W others. */
export const smallWrites = instance(
  quorumReplacement,
  { replicas: 4, write: 2, read: 3, clients: [["write", "read"]] },
  { name: "4-2-3", expect: { states: 19_807, generated: 92_142, depth: 18 } },
);

export const countsAtOnce = mutant(three, "a replica counts before it has caught up", {
  actions: { replicaAnswers: { guard: { counts: () => true } } },
  breaks: "readsSeeAcknowledged",
  after: 9,
});

export const hearsOne = mutant(three, "a replica catches up from one other", {
  actions: { replicaJoins: { guard: { heard: (s) => s.lost.told.size > 0 } } },
  breaks: "acknowledgedIsKept",
  after: 8,
  also: ["readsSeeAcknowledged"],
});

export const oneRound = mutant(three, "replicas tell while clients still count the lost disk", {
  actions: { replicaTells: { guard: { fenced: (s) => s.lost.phase === "fencing" || s.lost.phase === "recalling" } } },
  breaks: "acknowledgedIsKept",
  after: 9,
  also: ["readsSeeAcknowledged"],
});

export const waitsForItself = mutant(three, "a replica waits until all have told, itself included", {
  actions: { replicaJoins: { guard: { heard: (s) => s.lost.told.size === 3 } } },
  breaks: "replaced",
});

export const asksWriteQuorum = mutant(smallWrites, "a replica catches up from W others", {
  actions: {
    replicaJoins: { guard: { heard: (s) => s.lost.told.size >= (smallWrites.constants as { write: number }).write } },
  },
  breaks: "acknowledgedIsKept",
  after: 9,
  also: ["readsSeeAcknowledged"],
});
