// Instances of Redlock as published (flawed), and with fencing tokens (fixed).
import { instancesOf, mutant } from "../language/index.ts";
import { redlock } from "./redlock.ts";

export { redlock };

const instance = instancesOf(import.meta.url);

export const flawed = instance(
  redlock,
  { fixed: false },
  { name: "flawed", expect: { verdict: "violated", breaks: "writesInOrder", states: 233, generated: 671, depth: 10 } },
);
export const fixed = instance(redlock, { fixed: true }, { name: "fixed", expect: { states: 295, generated: 937, depth: 13 } });
export const larger = instance(
  redlock,
  { fixed: true, servers: 5, clients: 4 },
  { name: "fixed-larger", default: false, expect: { states: 959_901, generated: 5_266_185, depth: 33 } },
);

export const forgets = mutant(fixed, "the storage accepts every token", {
  actions: { write: { guard: { current: () => true } } },
  breaks: "writesInOrder",
  after: 9,
});
export const noExpiry = mutant(fixed, "keys never expire", {
  actions: { expire: { when: false } },
  breaks: "bothWrite",
});
