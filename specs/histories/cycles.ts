// Finds cycles in a small graph with labeled edges, shortest first.

export interface Edge<N> {
  readonly from: N;
  readonly to: N;
}

/** Returns whether the graph has no cycle, by repeatedly removing the nodes that have no incoming edge. */
export const isAcyclic = <N>(edges: readonly Edge<N>[]): boolean => {
  let left = edges;
  while (left.length > 0) {
    const entered = new Set(left.map(({ to }) => to));
    const next = left.filter(({ from }) => entered.has(from));
    if (next.length === left.length) return false;
    left = next;
  }
  return true;
};

/** Returns whether a node can reach itself through `successors`. Null successors are ignored. */
export const isOnCycle = <N>(node: N, successors: (from: N) => readonly (N | null)[]): boolean => {
  const reached = new Set(successors(node));
  for (const other of reached) if (other !== null) for (const further of successors(other)) reached.add(further);
  return reached.has(node);
};

/** Returns the edges of the shortest simple cycle that `wanted` accepts. The last edge ends where the first begins. */
export const shortestCycle = <E extends Edge<unknown>>(
  edges: readonly E[],
  wanted: (cycle: readonly E[]) => boolean,
): readonly E[] | undefined => {
  if (isAcyclic(edges)) return undefined;
  const nodes = [...new Set(edges.map(({ from }) => from))];
  const extend = (path: readonly E[], length: number): readonly E[] | undefined => {
    const [{ from: start }] = path;
    const { to: end } = path[path.length - 1];
    if (path.length === length) return end === start && wanted(path) ? path : undefined;
    if (end === start || path.some(({ from }) => from === end)) return undefined;
    return firstOf(edges, (edge) => (edge.from === end ? extend([...path, edge], length) : undefined));
  };
  for (let length = 2; length <= nodes.length; length++) {
    const cycle = firstOf(edges, (edge) => extend([edge], length));
    if (cycle) return cycle;
  }
  return undefined;
};

const firstOf = <V, R>(values: readonly V[], find: (value: V) => R | undefined): R | undefined => {
  for (const value of values) {
    const found = find(value);
    if (found !== undefined) return found;
  }
  return undefined;
};
