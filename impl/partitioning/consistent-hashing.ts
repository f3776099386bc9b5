/**
 * A consistent-hashing ring, which assigns keys to nodes. When a node joins or leaves, only the
 * keys next to its positions move.
 *
 * Source: Karger et al., "Consistent Hashing and Random Trees", STOC 1997; DeCandia et al.,
 *         "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007, sections 4.2 and 4.3, for
 *         virtual nodes and replicas on distinct nodes.
 * Spec:   specs/partitioning/consistent-hashing.ts, which also covers moving keys during a change.
 */
import { hashText } from "./hash.ts";

/** Options of `hashRing`. */
export interface HashRingOptions {
  /** The number of positions per node (default: 128). More of them spread keys more evenly. */
  readonly virtualNodes?: number;
  /** Maps a string to a position on the ring (default: a 32-bit hash). */
  readonly hash?: (text: string) => number;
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
}

interface Token {
  readonly position: number;
  readonly node: string;
}

/**
 * Creates a consistent-hashing ring of the named nodes.
 * @throws RangeError if `virtualNodes` is not a positive integer.
 */
export const hashRing = (names: Iterable<string>, options: HashRingOptions = {}): HashRing => {
  const { virtualNodes = 128, hash = hashText } = options;
  validateCount("number of virtual nodes", virtualNodes);
  if (typeof names === "string")
    throw new TypeError(`expected a list of node names, got the string ${JSON.stringify(names)}.`);
  const nodes = [...new Set(names)].sort();
  const tokens = nodes
    .flatMap((node) =>
      Array.from(
        { length: virtualNodes },
        (_, i): Token => ({ position: hash(`${node}#${i}`), node }),
      ),
    )
    // The sort is stable, so nodes at the same position stay in the order of their names.
    .sort((a, b) => a.position - b.position);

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
        throw new RangeError("the ring has no nodes. Add one before looking up a key.");
      return owner;
    },
    replicasOf,
    with: (...added) => hashRing([...nodes, ...added], options),
    without: (...removed) =>
      hashRing(
        nodes.filter((node) => !removed.includes(node)),
        options,
      ),
  };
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
