/**
 * A consistent-hashing ring, which assigns keys to nodes. When a node joins or leaves, only the
 * keys next to its positions move.
 *
 * Source: Karger et al., "Consistent Hashing and Random Trees", STOC 1997; DeCandia et al.,
 *         "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007, sections 4.2 and 4.3, for
 *         virtual nodes and replicas on distinct nodes.
 * Spec:   specs/partitioning/consistent-hashing/consistent-hashing.ts, which also covers moving
 *         keys during a change.
 */
import { hashText } from "../hash.ts";

/** Options of `hashRing`. */
export interface HashRingOptions {
  /** The number of positions per node (default: 128). More of them spread keys more evenly. */
  readonly virtualNodes?: number;
  /**
   * Maps a string to a position on the ring (default: a 32-bit hash). It receives each key, and
   * "a#0", "a#1" and so on for the positions of the node "a".
   */
  readonly hash?: (text: string) => number;
}

/** An arc of the ring. If `end` is not greater than `start`, it wraps around the ring's end. */
export interface RingRange {
  /** The position just before the range, which is not part of it. */
  readonly start: number;
  /** The last position of the range. */
  readonly end: number;
}

/** A range of keys whose replicas change. */
export interface RingMove extends RingRange {
  /** The nodes that hold the range now, owner first. Any of them can supply its keys. */
  readonly from: readonly string[];
  /** The nodes that must copy the range before clients switch to the new ring. */
  readonly to: readonly string[];
  /** The nodes that must delete the range after the switch. */
  readonly dropAt: readonly string[];
}

/** An immutable ring. Rings with the same nodes, in any order, and options agree on every key. */
export interface HashRing {
  /** The names of the nodes, sorted. */
  readonly nodes: readonly string[];
  /** Returns the node that owns a key. Throws a RangeError if the ring has no nodes. */
  ownerOf(key: string): string;
  /** Returns a key's first `count` distinct nodes, owner first, or all if there are fewer. */
  replicasOf(key: string, count: number): string[];
  /** Returns a ring with these nodes added. */
  with(...nodes: readonly string[]): HashRing;
  /** Returns a ring with these nodes removed. */
  without(...nodes: readonly string[]): HashRing;
  /** Returns the position of a key on the ring. */
  positionOf(key: string): number;
  /** Returns whether a key lies in a range. */
  isInRange(key: string, range: RingRange): boolean;
  /**
   * Returns the ranges that move if `next` replaces this ring, and each key has `replicas` replicas
   * (default: 1). Throws a RangeError if `next` has no nodes, or another hash function.
   */
  movesTo(next: HashRing, replicas?: number): RingMove[];
}

interface Token {
  readonly position: number;
  readonly node: string;
}

interface Layout {
  /** The virtual nodes, sorted by position. */
  readonly tokens: readonly Token[];
  readonly nodeCount: number;
}

/** Lets `movesTo` read the other ring's virtual nodes, which are not public. */
const layouts = new WeakMap<HashRing, Layout>();

/**
 * Creates a consistent-hashing ring of the named nodes.
 * @throws RangeError if `virtualNodes` is not a positive integer.
 * @throws TypeError if `hash` does not return a number.
 */
export const hashRing = (names: Iterable<string>, options: HashRingOptions = {}): HashRing => {
  const { virtualNodes = 128, hash = hashText } = options;
  validateCount("number of virtual nodes", virtualNodes);
  if (typeof names === "string")
    throw new TypeError(`expected a list of node names, got the string ${JSON.stringify(names)}.`);
  const nodes = [...new Set(names)].sort();
  for (const node of nodes) validateNode(node);
  const tokens = nodes
    .flatMap((node) =>
      Array.from(
        { length: virtualNodes },
        (_, i): Token => ({ position: computePosition(hash, `${node}#${i}`), node }),
      ),
    )
    // The sort is stable, so nodes at the same position stay in the order of their names.
    .sort((a, b) => a.position - b.position);
  const layout: Layout = { tokens, nodeCount: nodes.length };

  const positionOf = (key: string): number => {
    // A custom hash function may know what to do with an object.
    if (key === undefined || (hash === hashText && !hasOwnText(key)))
      throw new TypeError(`expected a key, got ${key}. Pass a string.`);
    return computePosition(hash, key);
  };

  const replicasOf = (key: string, count: number): string[] => {
    validateCount("number of replicas", count);
    return findReplicas(layout, positionOf(key), count);
  };

  const ring: HashRing = {
    nodes,
    ownerOf: (key) => {
      const [owner] = replicasOf(key, 1);
      if (owner === undefined)
        throw new RangeError("the ring has no nodes. Add one before looking up a key.");
      return owner;
    },
    replicasOf,
    with: (...added) => hashRing([...nodes, ...added], options),
    without: (...removed) => {
      for (const node of removed) if (node) validateNode(node);
      return hashRing(
        nodes.filter((node) => !removed.includes(node)),
        options,
      );
    },
    positionOf,
    isInRange: (key, { start, end }) => {
      const position = positionOf(key);
      return start < end
        ? start < position && position <= end
        : start < position || position <= end;
    },
    movesTo: (next, replicas = 1) => {
      validateCount("number of replicas", replicas);
      const nextLayout = layouts.get(next);
      if (nextLayout === undefined)
        throw new TypeError('movesTo expects a ring, such as ring.with("d").');
      if (next.nodes.length === 0)
        throw new RangeError("the new ring has no nodes to take the keys. Keep at least one.");
      if (nodes.some((node) => next.positionOf(`${node}#0`) !== hash(`${node}#0`)))
        throw new RangeError("the rings have different hash functions. Give both the same one.");
      return nodes.length === 0 ? [] : findMoves(layout, nextLayout, replicas);
    },
  };
  layouts.set(ring, layout);
  return ring;
};

const computePosition = (hash: (text: string) => number, text: string): number => {
  const position: unknown = hash(text);
  if (typeof position === "number" && !Number.isNaN(position)) return position;
  const found = Number.isNaN(position) ? "NaN" : `a value of type ${typeof position}`;
  throw new TypeError(
    `hash(${JSON.stringify(String(text))}) returned ${found}. Return a number for every key, and for the positions of each node, which are named "NODE#0", "NODE#1" and so on.`,
  );
};

const findReplicas = ({ tokens, nodeCount }: Layout, position: number, count: number): string[] => {
  const found = new Set<string>();
  for (let i = lowerBound(tokens, position); found.size < Math.min(count, nodeCount); i++)
    found.add(tokens[i % tokens.length].node);
  return [...found];
};

/** The tokens of both rings cut the circle into arcs, in which all keys have the same replicas. */
const findMoves = (before: Layout, after: Layout, replicas: number): RingMove[] => {
  const positions = [...before.tokens, ...after.tokens].map(({ position }) => position);
  const ends = [...new Set(positions)].sort((a, b) => a - b);
  return ends.flatMap((end, i) => {
    const from = findReplicas(before, end, replicas);
    const holders = findReplicas(after, end, replicas);
    const to = holders.filter((node) => !from.includes(node));
    const dropAt = from.filter((node) => !holders.includes(node));
    if (to.length === 0 && dropAt.length === 0) return [];
    return [{ start: ends.at(i - 1)!, end, from, to, dropAt }];
  });
};

/** A number or a URL is hashed by its text, but all plain objects have the same text. */
const hasOwnText = (value: unknown): boolean =>
  typeof value === "object"
    ? value !== null && !String(value).startsWith("[object ")
    : value !== undefined;

const validateNode = (node: unknown): void => {
  if (Array.isArray(node) || node instanceof Set)
    throw new TypeError(
      "expected the name of a node, got a list. Spread a list, as in ring.with(...names).",
    );
  if (!hasOwnText(node))
    throw new TypeError(`expected the name of a node, got ${node}. Pass a string.`);
};

const validateCount = (label: string, count: number): void => {
  if (!Number.isSafeInteger(count) || count < 1)
    throw new RangeError(`the ${label} must be a positive integer, got ${count}.`);
};

/** Returns the index of the first token at or after a position, or the length if there is none. */
const lowerBound = (tokens: readonly Token[], position: number): number => {
  let from = 0;
  let to = tokens.length;
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (tokens[middle].position < position) from = middle + 1;
    else to = middle;
  }
  return from;
};
