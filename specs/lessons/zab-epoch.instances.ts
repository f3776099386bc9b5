// Instances in which a follower writes the epoch before the history (flawed), and after it (fixed).
import { instancesOf, mutant } from "../language/index.ts";
import { zabEpoch } from "./zab-epoch.ts";

export { zabEpoch };

const instance = instancesOf(import.meta.url);

export const flawed = instance(
  zabEpoch,
  { fixed: false, epochs: 4 },
  { name: "flawed", expect: { verdict: "violated", breaks: "committedIsKept", states: 33, generated: 71, depth: 4 } },
);
export const fixed = instance(
  zabEpoch,
  { fixed: true, epochs: 4 },
  { name: "fixed", expect: { states: 2_068, generated: 7_159, depth: 15 } },
);
export const larger = instance(
  zabEpoch,
  { fixed: true, epochs: 10 },
  { name: "fixed-larger", default: false, expect: { states: 121_533, generated: 578_550, depth: 22 } },
);

export const anyoneLeads = mutant(fixed, "a server with an old history is elected", {
  actions: { elect: { guard: { ahead: () => true } } },
  breaks: "committedIsKept",
  after: 1,
});
export const nobodyFollows = mutant(fixed, "followers never write the epoch", {
  actions: { writeEpoch: { when: false } },
  breaks: "goesOn",
  also: ["deadlock"],
});
