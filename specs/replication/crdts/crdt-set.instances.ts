// Instances of the observed-remove set, two flawed variants of it, and its mutants.
import { instancesOf, mutant } from "../../language/index.ts";
import { crdtSet, setType } from "./crdt-set.ts";
import { getActionsOf, ignoresStates, losesLast, needNotArrive, replacesState, updatesInTurn } from "./state-based.mutants.ts";

export { crdtSet };

const instance = instancesOf(import.meta.url);

export const two = instance(
  crdtSet,
  { replicas: 2, updates: 3 },
  { name: "two-replicas", expect: { states: 743, generated: 4_597, depth: 7 } },
);
export const three = instance(
  crdtSet,
  { replicas: 3, updates: 2 },
  { name: "three-replicas", expect: { states: 640, generated: 3_913, depth: 7 } },
);

/** In a two-phase set, a removed element cannot be added again. */
export const twoPhase = instance(
  crdtSet,
  { replicas: 2, updates: 3, twoPhase: true },
  {
    name: "two-phase-set",
    expect: { verdict: "violated", breaks: "showsWhatItHasSeen", states: 129, generated: 181, depth: 4 },
  },
);
/** A replica that has lost its counter reuses the dot of an addition that was removed. */
export const dotReused = instance(
  crdtSet,
  { replicas: 2, updates: 3, forgetsCount: true },
  {
    name: "dot-reused",
    expect: { verdict: "violated", breaks: "showsWhatItHasSeen", states: 749, generated: 1_415, depth: 5 },
  },
);

export const larger = instance(
  crdtSet,
  { replicas: 3, updates: 3 },
  { name: "larger", expect: { states: 17_711, generated: 161_242, depth: 10 } },
);

export const ignores = ignoresStates(three, [], { after: 2 });
export const replaces = replacesState(three, [], { after: 4 });
export const unfair = needNotArrive(three, { after: 1 });
export const inTurn = updatesInTurn(three);
export const lastIsLost = losesLast(three);

const set = setType({ replicas: 2, updates: 3 });

export const noTombstones = mutant(two, "a removal leaves no tombstone", {
  actions: getActionsOf(two, { ...set, update: (state, does, dot) => (does === "remove" ? [] : set.update(state, does, dot)) }),
  breaks: "showsWhatItHasSeen",
  after: 3,
  also: ["sameUpdatesSameState"],
});
