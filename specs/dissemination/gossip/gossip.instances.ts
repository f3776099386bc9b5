// Instances of the three kinds of anti-entropy, and of rumour mongering with and without anti-entropy.
import { instancesOf, mutant } from "../../language/index.ts";
import { gossip } from "./gossip.ts";

export { gossip };

const instance = instancesOf(import.meta.url);

export const push = instance(
  gossip,
  { nodes: 4, updates: 2, antiEntropy: "push" },
  { name: "push", expect: { states: 81, generated: 713, depth: 6 } },
);
export const pull = instance(
  gossip,
  { nodes: 4, updates: 2, antiEntropy: "pull" },
  { name: "pull", expect: { states: 81, generated: 713, depth: 6 } },
);
export const both = instance(
  gossip,
  { nodes: 4, updates: 2, antiEntropy: "push-pull" },
  { name: "push-pull", expect: { states: 81, generated: 713, depth: 6 } },
);

/** Without anti-entropy, all nodes can lose interest while one has not yet heard the rumour. */
export const rumour = instance(
  gossip,
  { nodes: 4, updates: 1, rumour: 2 },
  { name: "rumour", expect: { verdict: "violated", breaks: "everyoneInformed", states: 248, generated: 1_529, depth: 13 } },
);
export const backedUp = instance(
  gossip,
  { nodes: 3, updates: 2, rumour: 1, antiEntropy: "push-pull" },
  { name: "rumour-backed-up", expect: { states: 95, generated: 673, depth: 8 } },
);

export const large = instance(
  gossip,
  { nodes: 5, updates: 2, rumour: 2, antiEntropy: "push-pull" },
  { name: "large", expect: { states: 14_237, generated: 345_251, depth: 17 } },
);

export const silentPush = mutant(push, "nodes may stop comparing what they have", {
  fairness: {},
  breaks: "everyoneInformed",
  after: 1,
});
export const olderWins = mutant(both, "a node takes the version of another even if it is older", {
  actions: {
    compare: {
      effect: (s, { n, other }) => {
        s.node[other].version = s.node[n].version;
      },
    },
  },
  breaks: "neverOlder",
  after: 2,
  also: ["everyoneInformed"],
});
export const countsOn = mutant(both, "a node increases the version that it gets", {
  actions: {
    compare: {
      effect: (s, { n, other }) => {
        s.node[n].version = Math.min(Math.max(s.node[n].version, s.node[other].version) + 1, 2);
      },
    },
  },
  breaks: "nothingInvented",
  after: 2,
  also: ["everyoneInformed"],
});
export const neverPushes = mutant(push, "a node pushes only versions that are older", {
  actions: { compare: { guard: { differ: (s, { n, other }) => s.node[n].version < s.node[other].version } } },
  breaks: "allKnow",
  also: ["everyoneInformed"],
});
export const neverTires = mutant(backedUp, "a node never loses interest", {
  actions: {
    spreadRumour: {
      effect: (s, { n, other }) => {
        if (s.node[n].version <= s.node[other].version) return;
        s.node[other].version = s.node[n].version;
        s.node[other].interest = 1;
      },
    },
  },
  breaks: "rumourStops",
});
