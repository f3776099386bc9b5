// Compares ranges, hashes and rings on the same keys: the keys that move when a node joins, the nodes that a range query asks, and
// the nodes that receive the newest keys.

import { ownerOf, ringOf } from "../../../specs/partitioning/consistent-hashing/ring.ts";
import { byRemainder, bySlots, hashOf, toDegrees } from "../../../specs/partitioning/hash.ts";
import { addNode } from "../../../specs/partitioning/hash-partitioning/slots.ts";
import {
  move,
  type RangeTable,
  rangeOf,
  split,
} from "../../../specs/partitioning/range-partitioning/ranges.ts";

export const KEYS = 10_000;
export const NODES = 4;
/** How many successive keys a query asks for. */
export const ASKED = 100;
/** How many keys are added at the end. */
export const ADDED = 1_000;
const SLOTS = 1_024;

type NodeOf = (key: number) => number;

const hash = (key: number) => hashOf(String(key));

/** Each scheme returns its key assignment before and after the join. */
const byRanges = (): readonly [NodeOf, NodeOf] => {
  const before: RangeTable<number> = [0, 1, 2, 3].map((owner) => ({
    from: (owner * KEYS) / NODES,
    owner,
    epoch: 1,
  }));
  const middle = KEYS / NODES / 2;
  const after = move(split(before, middle), middle, NODES);
  return [(key) => rangeOf(before, key).owner, (key) => rangeOf(after, key).owner];
};

const bySlotTable = (): readonly [NodeOf, NodeOf] => {
  const before = Array.from({ length: SLOTS }, (_, slot) => slot % NODES);
  const after = addNode(before, NODES);
  return [(key) => before[bySlots(hash(key), SLOTS)], (key) => after[bySlots(hash(key), SLOTS)]];
};

const onRing = (tokens: number): readonly [NodeOf, NodeOf] => {
  const names = Array.from({ length: NODES + 1 }, (_, node) => String(node));
  const positions = Object.fromEntries(
    names.map((name) => [
      name,
      Array.from({ length: tokens }, (_, token) =>
        toDegrees(hashOf(`node ${name}, place ${token}`)),
      ),
    ]),
  );
  const [before, after] = [ringOf(positions, names.slice(0, NODES)), ringOf(positions, names)];
  return [
    (key) => Number(ownerOf(before, toDegrees(hash(key)))),
    (key) => Number(ownerOf(after, toDegrees(hash(key)))),
  ];
};

const schemes: Readonly<Record<string, () => readonly [NodeOf, NodeOf]>> = {
  "ranges of the key": byRanges,
  "hash mod N": () => [
    (key) => byRemainder(hash(key), NODES),
    (key) => byRemainder(hash(key), NODES + 1),
  ],
  "N equal ranges of the hash": () => [
    (key) => bySlots(hash(key), NODES),
    (key) => bySlots(hash(key), NODES + 1),
  ],
  [`${SLOTS.toLocaleString("en")} slots of the hash`]: bySlotTable,
  "ring, 1 token per node": () => onRing(1),
  "ring, 100 tokens per node": () => onRing(100),
};

export interface Measured {
  readonly way: string;
  /** The number of keys that move in the join. */
  readonly moved: number;
  /** The number of keys on the fullest node, before and after the join. */
  readonly fullest: readonly [number, number];
  /** The number of nodes that a range query contacts. */
  readonly asked: number;
  /** The largest number of new keys that go to one node. */
  readonly hottest: number;
}

const keys = (from: number, count: number) => Array.from({ length: count }, (_, i) => from + i);
const largestLoad = (nodes: readonly number[]) => {
  const counts = new Map<number, number>();
  for (const node of nodes) counts.set(node, (counts.get(node) ?? 0) + 1);
  return Math.max(...counts.values());
};

export const compare = (): readonly Measured[] =>
  Object.entries(schemes).map(([way, nodesOf]) => {
    const [before, after] = nodesOf();
    const all = keys(0, KEYS);
    return {
      way,
      moved: all.filter((key) => before(key) !== after(key)).length,
      fullest: [largestLoad(all.map(before)), largestLoad(all.map(after))],
      asked: new Set(keys(KEYS / 2, ASKED).map(before)).size,
      hottest: largestLoad(keys(KEYS, ADDED).map(before)),
    };
  });
