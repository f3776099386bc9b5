// Instances of leader-follower replication whose mode changes, and mutants that lose a committed entry.
import { instancesOf, mutant } from "../../language/index.ts";
import { modeChange } from "./mode-change.ts";

export { modeChange };

const instance = instancesOf(import.meta.url);

export const twoEpochs = instance(
  modeChange,
  { replicas: 3, epochs: 2 },
  { name: "two-epochs", symmetry: true, expect: { states: 1_612, generated: 5_605, depth: 16 } },
);
export const threeEpochs = instance(
  modeChange,
  { replicas: 3, epochs: 3 },
  { name: "three-epochs", symmetry: true, expect: { states: 17_458, generated: 67_931, depth: 20 } },
);
/** With four replicas, a semi-synchronous write and a majority differ. */
export const fourReplicas = instance(
  modeChange,
  { replicas: 4, epochs: 2 },
  { name: "four-replicas", symmetry: true, expect: { states: 13_244, generated: 55_063, depth: 19 } },
);

export const ignoresEarlierModes = mutant(twoEpochs, "a failover allows only for the current mode", {
  actions: { failOver: { guard: { coversEarlierModes: () => true } } },
  breaks: "committedSurvives",
  after: 8,
});

export const forgetsEarly = mutant(threeEpochs, "a replica forgets its earlier modes before the leader has committed", {
  actions: { forgetModes: { guard: { hasCommitted: () => true } } },
  breaks: "committedSurvives",
  after: 10,
});

export const appendsAtOnce = mutant(threeEpochs, "a leader appends before enough replicas have entered its epoch", {
  actions: { append: { guard: { enoughEntered: () => true } } },
  breaks: "committedSurvives",
  after: 8,
});

export const skipsOldMode = mutant(twoEpochs, "the mode is raised although a replica has missed the old one", {
  actions: { restartAll: { guard: { allKnowOldMode: () => true } } },
  breaks: "committedSurvives",
  after: 7,
});

export const neverChanges = mutant(twoEpochs, "the replicas restart only in the same mode", {
  actions: { restartAll: { guard: { allKnowOldMode: (s, { mode }) => mode === s.mode } } },
  breaks: "commitsAfterChange",
});
