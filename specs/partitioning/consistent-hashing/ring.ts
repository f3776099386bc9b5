// The arithmetic of a hash ring: which nodes are responsible for a position.

/** A position of a node on the ring. A node with several virtual nodes has several tokens. */
export interface Token<N> {
  readonly position: number;
  readonly node: N;
}

/** Tokens in the order of their positions. */
export type Ring<N> = readonly Token<N>[];

/** Builds the ring of the given nodes. */
export const ringOf = (positions: Readonly<Record<string, readonly number[]>>, nodes: Iterable<string>): Ring<string> =>
  [...nodes]
    .flatMap((node) => positions[node].map((position) => ({ position, node })))
    .sort((one, other) => one.position - other.position);

/** The first token at or after the position. Past the last token, the ring wraps around to the first. */
export const tokenOf = <N>(ring: Ring<N>, position: number): Token<N> => {
  const token = ring.find((each) => each.position >= position) ?? ring[0];
  if (token === undefined) throw new RangeError("the ring has no nodes");
  return token;
};

export const ownerOf = <N>(ring: Ring<N>, position: number): N => tokenOf(ring, position).node;

/** The first `count` distinct nodes at or after the position, or all nodes if there are fewer. The owner comes first. */
export const replicasOf = <N>(ring: Ring<N>, position: number, count: number): readonly N[] => {
  const start = ring.indexOf(tokenOf(ring, position));
  const clockwise = [...ring.slice(start), ...ring.slice(0, start)];
  return [...new Set(clockwise.map(({ node }) => node))].slice(0, count);
};

/** Whether a position is in the interval (from, to], clockwise. If both ends are equal, the interval is the whole ring. */
export const isBetween = (from: number, position: number, to: number): boolean =>
  from < to ? from < position && position <= to : position > from || position <= to;

/** Whether a position belongs to the token: it is after the previous token, and not after this one. */
export const isInArc = <N>(ring: Ring<N>, token: Token<N>, position: number): boolean => {
  const before = ring.findLast((each) => each.position < token.position) ?? ring.at(-1)!;
  return isBetween(before.position, position, token.position);
};
