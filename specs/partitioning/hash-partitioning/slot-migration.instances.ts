// Instances of slot migration, and mutants that its properties catch.
import { instancesOf, mutant } from "../../language/index.ts";
import { slotMigration, slotResending } from "./slot-resending.ts";

export { slotMigration };

const instance = instancesOf(import.meta.url);

export const twoKeys = instance(
  slotMigration,
  { nodes: 2, keys: 2, values: 2, moves: 1 },
  { name: "two-keys", expect: { states: 1_283, generated: 19_017, depth: 16 } },
);
export const threeMoves = instance(
  slotMigration,
  { nodes: 2, keys: 1, values: 1, moves: 3 },
  { name: "three-moves", expect: { states: 630, generated: 6_177, depth: 27 } },
);
export const threeNodes = instance(
  slotMigration,
  { nodes: 3, keys: 1, values: 1, moves: 2 },
  { name: "three-nodes", expect: { states: 1_306, generated: 14_553, depth: 20 } },
);
export const larger = instance(
  slotMigration,
  { nodes: 3, keys: 2, values: 1, moves: 2 },
  { name: "larger", default: false, expect: { states: 52_806, generated: 896_095, depth: 28 } },
);

/** Only resent requests and their answers are sure to arrive. */
export const resending = instance(
  slotResending,
  { nodes: 2, keys: 1, values: 1, moves: 2, resends: true },
  { name: "resending", expect: { states: 1_260, generated: 14_886, depth: 18 } },
);
/** The second migration may go on to a third node, which has not heard of the first. */
export const resendingThree = instance(
  slotResending,
  { nodes: 3, keys: 1, values: 1, moves: 2, resends: true },
  { name: "resending-three", expect: { states: 13_494, generated: 193_171, depth: 20 } },
);

export const storesDuplicate = mutant(twoKeys, "a key that arrives twice is stored twice", {
  actions: { storeKey: { guard: { isNext: () => true } } },
  breaks: "serverHasLatest",
  after: 9,
  also: ["readsReturnLatest"],
});

export const redirectsEarly = mutant(twoKeys, "the old owner redirects requests for a key that it still holds", {
  actions: { redirect: { guard: { isAbsent: () => true } } },
  breaks: "oneServer",
  after: 6,
  also: ["serverHasLatest", "readsReturnLatest"],
});

export const acceptsOldRedirection = mutant(threeMoves, "a redirection from an earlier migration is still accepted", {
  actions: { read: { guard: { serves: (s, { n, redirected }) => s.node[n].role === "imports" && redirected > 0 } } },
  breaks: "readsReturnLatest",
  after: 10,
});

export const neverTakesOver = mutant(twoKeys, "the new owner never takes over", {
  actions: { takeOver: { when: false } },
  breaks: "allMoved",
});

export const writesInFlight = mutant(twoKeys, "the old owner accepts a write to the key that is in flight", {
  actions: {
    write: {
      guard: {
        serves: (s, { n, key, redirected }) => {
          const { owner, move, role, data } = s.node[n];
          if (role === "imports") return redirected === move + 1;
          return role === "exports" ? data[key] !== 0 : owner === n;
        },
      },
    },
  },
  breaks: "serverHasLatest",
  after: 7,
  also: ["readsReturnLatest"],
});

export const storesOldKey = mutant(threeMoves, "a key from an earlier migration is stored", {
  actions: { storeKey: { guard: { isCurrent: (s, { n }) => s.node[n].role === "imports" } } },
  breaks: "serverHasLatest",
  after: 19,
  also: ["readsReturnLatest"],
});

export const takesOverEarly = mutant(twoKeys, "the new owner takes over while keys are still arriving", {
  actions: { takeOver: { guard: { allArrived: () => true } } },
  breaks: "serverHasLatest",
  after: 5,
  also: ["oneServer", "readsReturnLatest"],
});

export const believesOldOwner = mutant(twoKeys, "a node believes an old announcement of the owner", {
  actions: {
    learnOwner: {
      guard: { isNewer: (s, { n, m }) => m.move > s.node[n].move || s.node[n].role === "idle" },
      effect: (s, { n, m }) => {
        if (m.move > s.node[n].move) twoKeys.spec.actions.learnOwner.effect(s, { n, m });
        else s.node[n].owner = m.owner;
      },
    },
  },
  breaks: "oneServer",
  after: 6,
  also: ["serverHasLatest", "readsReturnLatest"],
});

export const waitsForOwner = mutant(resendingThree, "a node that has missed the last announcement refuses to import", {
  actions: {
    answerImport: {
      effect: (s, { n, from }) => {
        if (s.node[n].move === s.node[from].move) resendingThree.spec.actions.answerImport.effect(s, { n, from });
      },
    },
  },
  breaks: "migrationsEnd",
  after: 6,
});

export const ignoresDuplicate = mutant(resending, "a key that arrives twice is answered only once", {
  actions: {
    answerKey: {
      effect: (s, { n, from }) => {
        if (s.node[n].move > s.node[from].move || s.node[n].count === s.node[from].count)
          resending.spec.actions.answerKey.effect(s, { n, from });
      },
    },
  },
  breaks: "migrationsEnd",
  after: 5,
});

export const announcesOnce = mutant(resending, "the new owner announces itself only once", {
  actions: {
    answerKey: {
      effect: (s, { n, from }) => {
        if (s.node[n].move === s.node[from].move) resending.spec.actions.answerKey.effect(s, { n, from });
      },
    },
  },
  breaks: "migrationsEnd",
  after: 4,
});
