// Instances that truncate the log by high watermark (flawed), and by leader epoch (fixed).
import { instancesOf, mutant } from "../language/index.ts";
import { kafkaTruncation } from "./kafka-truncation.ts";

export { kafkaTruncation };

const instance = instancesOf(import.meta.url);

export const flawed = instance(
  kafkaTruncation,
  { fixed: false },
  { name: "flawed", expect: { verdict: "violated", breaks: "acknowledgedIsKept", states: 151, generated: 296, depth: 7 } },
);
export const fixed = instance(
  kafkaTruncation,
  { fixed: true },
  { name: "fixed", expect: { states: 279, generated: 747, depth: 12 } },
);
export const larger = instance(
  kafkaTruncation,
  { fixed: true, epochs: 6, messages: 5 },
  { name: "fixed-larger", default: false, expect: { states: 85_797, generated: 248_291, depth: 25 } },
);

const [first, second] = fixed.spec.state.broker.keys.values;

export const truncatesNothing = mutant(fixed, "a former leader truncates nothing", {
  actions: {
    truncate: {
      effect: (s) => {
        s.broker[s.leader === first ? second : first].mustTruncate = false;
      },
    },
  },
  breaks: "acknowledgedIsKept",
  after: 6,
});
export const staysAlone = mutant(fixed, "a restarted broker never fetches again", {
  actions: { truncate: { when: false } },
  breaks: "goesOn",
  also: ["deadlock"],
});
