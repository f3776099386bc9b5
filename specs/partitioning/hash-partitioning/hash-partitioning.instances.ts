// Small instances of hash partitioning, and mutants that its properties catch.
import { instancesOf, mutant } from "../../language/index.ts";
import { hashPartitioning } from "./hash-partitioning.ts";

export { hashPartitioning };

const instance = instancesOf(import.meta.url);

export const twoKeys = instance(
  hashPartitioning,
  { nodes: 2, keys: 2, moves: 2 },
  { expect: { states: 309, generated: 969, depth: 15 } },
);
export const threeMoves = instance(
  hashPartitioning,
  { nodes: 2, keys: 2, moves: 3 },
  { expect: { states: 1_285, generated: 4_041, depth: 21 } },
);
export const threeNodes = instance(
  hashPartitioning,
  { nodes: 3, keys: 2, moves: 2 },
  { expect: { states: 1_102, generated: 3_465, depth: 15 } },
);

/** The slot moves away, back and away again, and a redirection from the first migration is used during the third. */
export const unnumbered = instance(
  hashPartitioning,
  { nodes: 2, keys: 2, moves: 3, unnumbered: true },
  { name: "unnumbered", expect: { verdict: "violated", breaks: "onePlace", states: 406, generated: 1_050, depth: 13 } },
);

export const larger = instance(
  hashPartitioning,
  { nodes: 3, keys: 2, moves: 4 },
  { name: "larger", default: false, expect: { states: 69_422, generated: 218_633, depth: 27 } },
);
const { node: nodes } = twoKeys.spec.state;
const Node = nodes.keys;

export const withoutEpoch = mutant(threeMoves, "a redirection from an earlier move is still accepted", {
  actions: { writeRedirected: { guard: (s, { m }) => s.node[m.to].imports } },
  breaks: "answeredByOwner",
  after: 12,
  also: ["onePlace"],
});

export const answersEverybody = mutant(twoKeys, "the new owner answers clients that were not redirected", {
  actions: {
    write: {
      guard: (s, { n, key }) => s.node[n].imports || (s.node[n].owns && (!s.node[n].exports || s.node[n].holds.has(key))),
    },
  },
  breaks: "onePlace",
  after: 3,
  also: ["answeredByOwner"],
});

export const createsOn = mutant(twoKeys, "the old owner creates keys in a slot that is moving away", {
  actions: { write: { guard: (s, { n }) => s.node[n].owns } },
  breaks: "onePlace",
  after: 5,
  also: ["oneOwner", "writtenIsFound", "answeredByOwner", "movesEnd"],
});

export const endsEarly = mutant(twoKeys, "the new owner owns the slot before the last key has arrived", {
  actions: { endImport: { guard: { allMoved: () => true } } },
  breaks: "oneOwner",
  after: 4,
  also: ["onePlace", "writtenIsFound", "answeredByOwner"],
});

export const oldOwnerFirst = mutant(twoKeys, "the old owner gives the slot up before the new one has it", {
  actions: { endExport: { guard: { taken: (s, { from }) => s.node[from].holds.size === 0 } } },
  breaks: "oneOwner",
  after: 3,
  also: ["movesEnd", "deadlock"],
});

export const keyDropped = mutant(twoKeys, "a key is deleted before the new owner has it", {
  actions: {
    moveKey: {
      effect: (s, { from, key }) => {
        s.node[from].holds.remove(key);
      },
    },
  },
  breaks: "writtenIsFound",
  after: 4,
});

export const keyStays = mutant(twoKeys, "one key need not be moved", {
  fairness: { beginExport: "weak", endImport: "weak", endExport: "weak" },
  breaks: "movesEnd",
  after: 3,
});

export const allAtOnce = mutant(twoKeys, "all keys of a slot are moved in one step", {
  actions: {
    moveKey: {
      effect: (s, { from }) => {
        for (const to of Node.filter((n) => s.node[n].imports))
          s.node[to].holds.assign([...s.node[to].holds, ...s.node[from].holds]);
        s.node[from].holds.clear();
      },
    },
    writeRedirected: { when: false },
  },
  breaks: "halfMoved",
});

export const neverBack = mutant(twoKeys, "a slot never moves back", {
  actions: { beginImport: { guard: { elsewhere: (s, { to }) => !s.node[to].owns && s.node[to].move === 0 } } },
  breaks: "cameBack",
});
