import { instance, mutant, range, spec } from "../../../specs/language/index.ts";

const lamp = ({ most }: { most: number }) =>
  spec({
    name: "lamp",
    state: { n: range(0, 9) },
    init: { n: 0 },
    actions: {
      up: { guard: (s) => s.n < most, effect: (s) => void (s.n += 1) as undefined },
      off: { guard: (s) => s.n === most, effect: (s) => void (s.n = 0) as undefined },
    },
    invariants: { low: (s) => s.n <= 3, lower: (s) => s.n <= 4 },
    witnesses: { lit: (s) => s.n > 0, bright: (s) => s.n === 3 },
  });

export const three = instance(lamp, { most: 3 }, { expect: { states: 4 } });
export const two = instance(lamp, { most: 2 }, { outOfReach: ["bright"] });
export const five = instance(lamp, { most: 5 }, { expect: { verdict: "violated", breaks: "low" } });
export const nine = instance(lamp, { most: 9 }, { default: false });
export const sticks = mutant(three, "it does not go off", {
  actions: { off: { guard: () => false } },
  breaks: "deadlock",
});
export const harmless = mutant(three, "nothing differs", {
  actions: { off: { guard: (s) => s.n === 3 } },
  breaks: "low",
});
