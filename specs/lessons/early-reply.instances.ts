// Instances that reply to the client before the entry is persisted (flawed), and after it (fixed).
import { instancesOf, mutant } from "../language/index.ts";
import { earlyReply } from "./early-reply.ts";

export { earlyReply };

const instance = instancesOf(import.meta.url);

export const flawed = instance(
  earlyReply,
  { fixed: false, entries: 2 },
  { name: "flawed", expect: { verdict: "violated", breaks: "acknowledgedIsKept", states: 15, generated: 22, depth: 4 } },
);
export const fixed = instance(
  earlyReply,
  { fixed: true, entries: 2 },
  { name: "fixed", expect: { states: 25, generated: 57, depth: 8 } },
);
export const larger = instance(
  earlyReply,
  { fixed: true, entries: 30 },
  { name: "fixed-larger", default: false, expect: { states: 51_832, generated: 194_433, depth: 92 } },
);

export const savesLess = mutant(fixed, "the log reports one entry more than it has saved", {
  actions: { apply: { guard: { committed: (s) => s.applied < Math.min(s.saved + 1, s.log) } } },
  breaks: "acknowledgedIsKept",
  after: 3,
});
export const neverSaves = mutant(fixed, "the log is never saved", {
  actions: { save: { when: false } },
  breaks: "survives",
  also: ["deadlock"],
});
