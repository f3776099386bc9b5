/**
 * A ring for consistent hashing: it says which nodes are responsible for a key. When a node joins or leaves, only the keys next to its
 * positions move.
 *
 * Rings are immutable. Two rings with the same nodes and options agree on every key, in whichever order the nodes were given.
 *
 * Source: Karger et al., "Consistent Hashing and Random Trees", STOC 1997; DeCandia et al., "Dynamo: Amazon's Highly Available Key-value
 *         Store", SOSP 2007, sections 4.2 and 4.3, for virtual nodes and replicas on distinct nodes.
 * Spec:   specs/partitioning/consistent-hashing.ts, which also says how keys move while the ring changes.
 */
import { hashText } from "./hash.ts";

export interface HashRingOptions {
  /** The positions of each node (default: 128). More of them share the keys more evenly. */
  readonly virtualNodes?: number;
  /** The position of a text on the ring (default: a 32-bit hash). */
  readonly hash?: (text: string) => number;
}

export interface HashRing {
  readonly nodes: readonly string[];
  /** The node that a key belongs to. Throws a RangeError if the ring has no nodes. */
  ownerOf(key: string): string;
  /** The first `count` distinct nodes for a key, or all if there are fewer. The owner comes first. */
  replicasOf(key: string, count: number): string[];
  /** The ring with these nodes, too. */
  with(...nodes: readonly string[]): HashRing;
  without(...nodes: readonly string[]): HashRing;
}

interface Token {
  readonly position: number;
  readonly node: string;
}

/** @throws RangeError where the number of virtual nodes is no whole number from 1. */
export const hashRing = (names: Iterable<string>, options: HashRingOptions = {}): HashRing => {
  const { virtualNodes = 128, hash = hashText } = options;
  validateCount("number of virtual nodes", virtualNodes);
  if (typeof names === "string")
    throw new TypeError(`the nodes are the text ${JSON.stringify(names)}. Give a list of names.`);
  const nodes = [...new Set(names)].sort();
  const tokens = nodes
    .flatMap((node) =>
      Array.from(
        { length: virtualNodes },
        (_, i): Token => ({ position: hash(`${node}#${i}`), node }),
      ),
    )
    // Sorting is stable: of two nodes at the same position the first by name is first.
    .sort((one, other) => one.position - other.position);

  const replicasOf = (key: string, count: number): string[] => {
    validateCount("number of replicas", count);
    const first = lowerBound(tokens, hash(key));
    const found = new Set<string>();
    for (let i = 0; i < tokens.length && found.size < count; i++)
      found.add(tokens[(first + i) % tokens.length].node);
    return [...found];
  };

  return {
    nodes,
    ownerOf: (key) => {
      const [owner] = replicasOf(key, 1);
      if (owner === undefined)
        throw new RangeError("the ring has no nodes, so that no key has an owner.");
      return owner;
    },
    replicasOf,
    with: (...more) => hashRing([...nodes, ...more], options),
    without: (...gone) =>
      hashRing(
        nodes.filter((node) => !gone.includes(node)),
        options,
      ),
  };
};

const validateCount = (what: string, count: number): void => {
  if (!Number.isSafeInteger(count) || count < 1)
    throw new RangeError(`the ${what} is ${count}. Give a whole number from 1.`);
};

/** The place of the first token at or after a position. Past the last one it is their number. */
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
