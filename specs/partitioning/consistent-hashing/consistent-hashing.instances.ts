// Instances of consistent hashing on small rings, and mutants that its properties catch.
import { instancesOf, mutant } from "../../language/index.ts";
import { type ConsistentHashing, consistentHashing } from "./consistent-hashing.ts";
import { ringOf, tokenOf } from "./ring.ts";

export { consistentHashing };

const instance = instancesOf(import.meta.url);

/** Each node has one position. Key 70 is past the last node, so it wraps around to the first. */
const once = { A: [10], B: [30], C: [50] };
export const joinAndLeave = instance(
  consistentHashing,
  { positions: once, keys: [40, 70], copies: 1, members: ["B", "C"], joining: ["A", "C"], leaving: ["A", "C"] },
  { name: "join-leave", expect: { states: 24, generated: 79, depth: 10 } },
);

/** Each node has two virtual nodes. Those of A are adjacent. */
const twice = { A: [10, 20], B: [30, 60], C: [40, 50] };
const everybody = ["A", "B", "C"];
export const virtualNodes = instance(
  consistentHashing,
  { positions: twice, keys: [5, 35], copies: 2, members: everybody, joining: everybody, failing: everybody },
  { name: "virtual-nodes", expect: { states: 20, generated: 71, depth: 8 } },
);

const five = { A: [45], B: [120], C: [200], D: [310], E: [170] };
const members = ["A", "B", "C", "D"];
const keys = [30, 90, 150, 210, 330, 10];

/** Six keys on a circle of 360 degrees: E joins, and B leaves. */
export const sixKeys = instance(
  consistentHashing,
  { positions: five, keys, copies: 1, members, joining: ["E"], leaving: ["B"] },
  { name: "six-keys", expect: { states: 14, generated: 100, depth: 7 } },
);
/** The same ring with two replicas of each key, where nodes may fail. */
export const sixKeysFail = instance(
  consistentHashing,
  { positions: five, keys, copies: 2, members, joining: ["E"], failing: members },
  { name: "six-keys-fail", expect: { states: 1_553, generated: 15_126, depth: 20 } },
);

/** The same ring with three virtual nodes for each node, 120 degrees apart. */
const virtual = { A: [45, 165, 285], B: [120, 240, 0], C: [200, 320, 80], D: [310, 70, 190], E: [170, 290, 50] };
export const sixKeysVirtual = instance(
  consistentHashing,
  { positions: virtual, keys, copies: 1, members, joining: ["E"], leaving: ["B"] },
  { name: "six-keys-virtual", expect: { states: 22, generated: 165, depth: 8 } },
);

/** With a single replica, the failure of a node loses its keys. */
export const singleReplica = instance(
  consistentHashing,
  { positions: five, keys, copies: 1, members, failing: ["C"] },
  { name: "single-replica", expect: { verdict: "violated", breaks: "noKeyLost", states: 2, generated: 8, depth: 2 } },
);

export const larger = instance(
  consistentHashing,
  {
    positions: { A: [45], B: [120], C: [200], D: [310], E: [170] },
    keys: [30, 90, 150, 210, 330, 10],
    copies: 2,
    members: ["A", "B", "C", "D"],
    joining: ["E"],
    failing: ["A", "B", "C", "D"],
    leaving: ["A", "B"],
  },
  { name: "larger", expect: { states: 5_297, generated: 57_934, depth: 20 } },
);

/** With three replicas, the search for them can meet a node again after it has passed another. */
export const threeCopies = instance(
  consistentHashing,
  { positions: { A: [10, 30], B: [20], C: [40], D: [50] }, keys: [5, 45], copies: 3, members, leaving: ["D"] },
  { name: "three-copies", expect: { states: 4, generated: 14, depth: 4 } },
);

const Node = joinAndLeave.spec.state.node.keys;

export const noWrapAround = mutant(joinAndLeave, "a joining node does not copy the keys past the last node", {
  actions: {
    settle: {
      guard: {
        complete: (s) =>
          ["40", "70"].every((key) => {
            const owner = ringOf(once, s.next).find(({ position }) => position >= Number(key))?.node;
            return owner === undefined || s.node[owner].holds.has(key);
          }),
      },
    },
  },
  breaks: "ownerAnswers",
  after: 2,
  also: ["noKeyLost", "enoughCopies"],
});

export const sharedAnew = mutant(joinAndLeave, "a joining node takes keys from the whole ring, as with mod N", {
  actions: { copy: { guard: { wanted: (s, { key, to }) => s.next.has(to) && !s.node[to].holds.has(key) } } },
  breaks: "onlyNeighboursMove",
  after: 2,
  also: ["ownerAnswers"],
});

export const leavesAtOnce = mutant(joinAndLeave, "a node leaves before its keys are copied", {
  actions: { settle: { guard: { complete: (s) => s.next.size > s.ring.size || s.next.size === 1 } } },
  breaks: "noKeyLost",
  after: 2,
  also: ["ownerAnswers", "enoughCopies"],
});

export const missesWrites = mutant(joinAndLeave, "writes do not reach a joining node", {
  actions: {
    write: {
      effect: (s, { key }) => {
        const owner = tokenOf(ringOf(once, s.ring), Number(key)).node;
        for (const n of Node) if (s.node[n].holds.has(key) && n !== owner) s.node[n].stale.add(key);
      },
    },
  },
  breaks: "ownerAnswers",
  after: 4,
});

export const sameNodeTwice = mutant(virtualNodes, "two replicas are on virtual nodes of the same physical node", {
  actions: {
    settle: {
      effect: (s) => {
        s.ring.assign(s.next);
        s.repairing = false;
        const ring = ringOf(twice, s.next);
        const places = (key: string) => {
          const first = ring.indexOf(tokenOf(ring, Number(key)));
          return [ring[first], ring[(first + 1) % ring.length]].map((token) => token.node);
        };
        for (const n of Node) s.node[n].holds.assign(s.node[n].holds.filter((key) => places(key).includes(n)));
      },
    },
  },
  breaks: "enoughCopies",
  after: 3,
  also: ["noKeyLost", "ownerAnswers"],
});

export const keepsOldCopies = mutant(virtualNodes, "nodes keep the keys that are no longer theirs", {
  actions: {
    settle: {
      effect: (s) => {
        s.ring.assign(s.next);
        s.repairing = false;
      },
    },
  },
  breaks: "ownerAnswers",
  after: 12,
});

export const neverSettles = mutant(virtualNodes, "clients never switch to the new ring", {
  actions: { settle: { when: false } },
  breaks: "moved",
});

export const skipsOnlyNeighbours = mutant(threeCopies, "a virtual node is skipped only right after another of the same node", {
  actions: {
    settle: {
      effect: (s) => {
        threeCopies.spec.actions.settle.effect(s, {});
        const { positions, copies } = threeCopies.constants as ConsistentHashing;
        const ring = ringOf(positions, s.ring);
        const places = (key: string) => {
          const first = ring.indexOf(tokenOf(ring, Number(key)));
          const clockwise = [...ring.slice(first), ...ring.slice(0, first)].map(({ node }) => node);
          return clockwise.filter((node, i) => node !== clockwise[i - 1]).slice(0, copies);
        };
        for (const n of s.ring) s.node[n].holds.assign(s.node[n].holds.filter((key) => places(key).includes(n)));
      },
    },
  },
  breaks: "enoughCopies",
  after: 3,
});
