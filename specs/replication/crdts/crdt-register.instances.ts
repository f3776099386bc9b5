// Instances of the last-writer-wins register, and its mutants.
import { instancesOf, mutant } from "../../language/index.ts";
import { crdtRegister, later, registerType } from "./crdt-register.ts";
import { getActionsOf, ignoresStates, losesLast, needNotArrive, replacesState, updatesInTurn } from "./state-based.mutants.ts";

export { crdtRegister };

const instance = instancesOf(import.meta.url);

export const two = instance(
  crdtRegister,
  { replicas: 2, updates: 3 },
  { name: "two-replicas", expect: { states: 769, generated: 4_757, depth: 7 } },
);
export const three = instance(
  crdtRegister,
  { replicas: 3, updates: 2 },
  { name: "three-replicas", expect: { states: 661, generated: 4_039, depth: 7 } },
);

export const larger = instance(
  crdtRegister,
  { replicas: 3, updates: 3 },
  { name: "larger", expect: { states: 18_949, generated: 172_447, depth: 10 } },
);

export const ignores = ignoresStates(three, [], { after: 2 });
export const replaces = replacesState(three, [], { after: 4 });
export const unfair = needNotArrive(three, { after: 1 });
export const inTurn = updatesInTurn(three);
export const lastIsLost = losesLast(three);

const register = registerType({ replicas: 2, updates: 3 });

export const keepsOwnOnTie = mutant(two, "of two writes with the same time, a replica keeps the one that it has", {
  actions: getActionsOf(two, {
    ...register,
    merge: (own, received) => (own[0]?.time === received[0]?.time ? [...own] : later(own, received)),
  }),
  breaks: "sameUpdatesSameState",
  after: 4,
});

export const usesOwnClock = mutant(two, "a write takes its time from its replica's own clock", {
  actions: getActionsOf(two, { ...register, update: (_state, value, { by, count }) => [{ time: count, by, value }] }),
  breaks: "showsWhatItHasSeen",
  after: 4,
  also: ["sameUpdatesSameState"],
});
