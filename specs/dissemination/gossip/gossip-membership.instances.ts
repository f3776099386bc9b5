// Instances in which two or more observers monitor one member, and mutants that the properties catch.
import { instancesOf, mutant } from "../../language/index.ts";
import { gossipMembership } from "./gossip-membership.ts";

export { gossipMembership };

const instance = instancesOf(import.meta.url);

export const two = instance(
  gossipMembership,
  { observers: 2, delays: 2 },
  { expect: { states: 176, generated: 457, depth: 10 } },
);
export const three = instance(
  gossipMembership,
  { observers: 3, delays: 3 },
  { expect: { states: 3_994, generated: 20_138, depth: 14 } },
);

export const four = instance(
  gossipMembership,
  { observers: 4, delays: 3 },
  { expect: { states: 41_146, generated: 340_730, depth: 16 } },
);

/** Under SWIM's own rule, a member that answers too late once can count as dead forever. */
export const swim = instance(
  gossipMembership,
  { observers: 2, delays: 2, finalDeath: true },
  { name: "swim", expect: { verdict: "violated", breaks: "noFalseDeathForever", states: 184, generated: 429, depth: 10 } },
);

export const neverRefutes = mutant(two, "a member does not refute its death", {
  actions: { refute: { when: false } },
  breaks: "noFalseDeathForever",
  after: 3,
  also: ["back", "deadlock"],
});
export const deathIsFinal = mutant(two, "a declaration of death is final", {
  actions: { refute: { guard: { wrong: (s, { o }) => s.observer[o].says === "suspect" } } },
  breaks: "noFalseDeathForever",
  after: 3,
  also: ["deadlock"],
});
export const sameIncarnation = mutant(two, "a member refutes its death without a new incarnation", {
  actions: {
    refute: {
      effect: (s, { o }) => {
        s.observer[o].says = "alive";
      },
    },
  },
  breaks: "noFalseDeathForever",
  after: 7,
  also: ["back"],
});
export const neverSure = mutant(two, "a suspicion may last forever", {
  fairness: { suspect: "weak", tell: "weak", refute: "weak" },
  breaks: "deathIsNoticed",
  after: 3,
});
export const observerContradicts = mutant(two, "an observer increases the incarnation of the member", {
  actions: {
    declareDead: {
      effect: (s, { o }) => {
        s.observer[o].says = "dead";
        s.observer[o].incarnation = Math.min(s.observer[o].incarnation + 1, 2);
      },
    },
  },
  breaks: "incarnationIsOwn",
  after: 2,
  also: ["deathIsNoticed", "noFalseDeathForever", "deadlock"],
});
export const suspectsAnyone = mutant(two, "a member in its first incarnation is suspected although it answers", {
  actions: { suspect: { guard: { silent: (s) => !s.member.up || s.member.incarnation === 0 } } },
  breaks: "noUnfoundedDeath",
  after: 1,
});
export const reliable = mutant(two, "nobody is declared dead", {
  actions: { declareDead: { when: false } },
  breaks: "falseDeath",
  also: ["deathIsNoticed", "deadlock"],
});
export const staysAway = mutant(two, "only dead members refute their death", {
  actions: { refute: { guard: { up: () => false } } },
  breaks: "back",
  also: ["noFalseDeathForever", "deadlock"],
});
