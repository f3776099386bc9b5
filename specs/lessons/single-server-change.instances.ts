// Instances of the membership change as first published (flawed), and with the condition that was added later (fixed).
import { instancesOf, mutant } from "../language/index.ts";
import { singleServerChange } from "./single-server-change.ts";

export { singleServerChange };

const instance = instancesOf(import.meta.url);

export const flawed = instance(
  singleServerChange,
  { fixed: false, terms: 3, entries: 1 },
  {
    name: "flawed",
    symmetry: true,
    expect: { verdict: "violated", breaks: "leaderCompleteness", states: 1_628, generated: 5_569, depth: 8 },
  },
);
export const fixed = instance(
  singleServerChange,
  { fixed: true, terms: 3, entries: 2 },
  { name: "fixed", symmetry: true, expect: { states: 6_278, generated: 21_248, depth: 17 } },
);
export const larger = instance(
  singleServerChange,
  { fixed: true, terms: 4, entries: 2 },
  { name: "fixed-larger", default: false, expect: { states: 624_989, generated: 2_553_417, depth: 19 } },
);

export const twoAtOnce = mutant(fixed, "a change does not wait for the previous one", {
  actions: { changeMembers: { guard: { noneUnderWay: () => true } } },
  breaks: "leaderCompleteness",
  after: 9,
});
export const nothingStored = mutant(fixed, "no leader changes the members", {
  actions: { changeMembers: { when: false } },
  breaks: "removed",
});
