// Small instances of the linearizable register, and mutants that its properties catch.
import { instancesOf, mutant } from "../language/index.ts";
import { linearizableRegister } from "./linearizable-register.ts";

export { linearizableRegister };

const instance = instancesOf(import.meta.url);

export const two = instance(
  linearizableRegister,
  { operations: 2, values: 1 },
  { name: "two", expect: { states: 460, generated: 1_035, depth: 5 } },
);
export const twoValues = instance(
  linearizableRegister,
  { operations: 2, values: 2 },
  { name: "two-values", default: false, expect: { states: 1_561, generated: 3_771, depth: 5 } },
);

export const returnsAnything = mutant(two, "an operation returns any result", {
  actions: { respond: { guard: { possible: () => true } } },
  breaks: "linearizable",
  after: 2,
});

export const failsAfterEffect = mutant(two, "a write fails although its value was read", {
  actions: { fail: { guard: { unobserved: () => true } } },
  breaks: "linearizable",
  after: 4,
});

export const neverResponds = mutant(two, "no operation returns", {
  actions: { respond: { when: false } },
  breaks: "comparisonFails",
});
