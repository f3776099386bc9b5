// A graph of a million edges: who comes before whom, and in which way.

export interface Edge {
  readonly from: number;
  readonly to: number;
  readonly kind: number;
  /** What it is about, such as a key. */
  readonly label: number;
}

export class Graph {
  readonly size: number;
  private readonly froms: number[] = [];
  private readonly tos: number[] = [];
  private readonly kinds: number[] = [];
  private readonly labels: number[] = [];
  private first: Int32Array | undefined;
  private sorted = new Int32Array(0);

  constructor(size: number) {
    this.size = size;
  }

  /** Kinds are bits, so that a set of kinds is a number, too. */
  add(from: number, to: number, kind: number, about: number): void {
    if (from === to) return;
    this.first = undefined;
    this.froms.push(from);
    this.tos.push(to);
    this.kinds.push(kind);
    this.labels.push(about);
  }

  edge(at: number): Edge {
    return { from: this.froms[at], to: this.tos[at], kind: this.kinds[at], label: this.labels[at] };
  }

  get edges(): number {
    return this.froms.length;
  }

  /** The edges that leave a node, as places for `edge`. */
  outgoing(node: number): Int32Array {
    const first = this.first ?? this.sort();
    return this.sorted.subarray(first[node], first[node + 1]);
  }

  target(at: number): number {
    return this.tos[at];
  }

  kind(at: number): number {
    return this.kinds[at];
  }

  private sort(): Int32Array {
    const first = new Int32Array(this.size + 2);
    for (const from of this.froms) first[from + 2]++;
    for (let node = 2; node < first.length; node++) first[node] += first[node - 1];
    this.sorted = new Int32Array(this.froms.length);
    for (let at = 0; at < this.froms.length; at++) this.sorted[first[this.froms[at] + 1]++] = at;
    this.first = first;
    return first;
  }
}

/** Which edges may follow one another. What matters of the last edge is a number below `memories`; below 0, the edge may not follow. */
export interface EdgeAutomaton {
  readonly stateCount: number;
  readonly next: (memory: number, kind: number) => number;
}

export const allowKinds = (kinds: number): EdgeAutomaton => ({
  stateCount: 1,
  next: (_, kind) => (kind & kinds ? 0 : -1),
});

/**
 * The strongly connected components of the places of a walk, a place being a node with a memory: two places that reach each other
 * have the same number. Numbers fall along the edges.
 *
 * Source: Tarjan, "Depth-First Search and Linear Graph Algorithms", SIAM Journal on Computing 1(2), 1972.
 */
export const findComponents = (
  graph: Graph,
  { stateCount: memories, next }: EdgeAutomaton,
): Int32Array => {
  const places = graph.size * memories;
  const component = new Int32Array(places).fill(-1);
  const reached = new Int32Array(places);
  const low = new Int32Array(places);
  const done = new Int32Array(places);
  const open: number[] = [];
  const path: number[] = [];
  let [count, components] = [0, 0];
  const enter = (place: number) => {
    reached[place] = low[place] = ++count;
    open.push(place);
    path.push(place);
  };
  for (let root = 0; root < places; root++) {
    if (reached[root]) continue;
    enter(root);
    while (path.length > 0) {
      const place = path[path.length - 1];
      const leaving = graph.outgoing(Math.floor(place / memories));
      if (done[place] < leaving.length) {
        const at = leaving[done[place]++];
        const memory = next(place % memories, graph.kind(at));
        if (memory < 0) continue;
        const to = graph.target(at) * memories + memory;
        if (!reached[to]) enter(to);
        else if (component[to] < 0) low[place] = Math.min(low[place], reached[to]);
        continue;
      }
      path.pop();
      if (path.length > 0)
        low[path[path.length - 1]] = Math.min(low[path[path.length - 1]], low[place]);
      if (low[place] !== reached[place]) continue;
      let member: number;
      do {
        member = open.pop() as number;
        component[member] = components;
      } while (member !== place);
      components++;
    }
  }
  return component;
};

/** The fewest edges from a place of the walk to a place that is wanted, over places that are `allowed`. */
export const findShortestPath = (
  graph: Graph,
  { stateCount: memories, next }: EdgeAutomaton,
  start: number,
  isWanted: (place: number) => boolean,
  isAllowed: (place: number) => boolean,
): Edge[] | undefined => {
  const cameBy = new Map<number, readonly [edge: number, before: number]>();
  let places = [start];
  while (places.length > 0) {
    const later: number[] = [];
    for (const place of places) {
      for (const at of graph.outgoing(Math.floor(place / memories))) {
        const memory = next(place % memories, graph.kind(at));
        const to = graph.target(at) * memories + memory;
        if (memory < 0 || cameBy.has(to) || !isAllowed(to)) continue;
        cameBy.set(to, [at, place]);
        if (isWanted(to)) return tracePath(graph, cameBy, to, start);
        later.push(to);
      }
    }
    places = later;
  }
  return undefined;
};

const tracePath = (
  graph: Graph,
  cameBy: ReadonlyMap<number, readonly [number, number]>,
  end: number,
  start: number,
): Edge[] => {
  const edges: Edge[] = [];
  let place = end;
  do {
    const [at, before] = cameBy.get(place) as readonly [number, number];
    edges.unshift(graph.edge(at));
    place = before;
  } while (place !== start);
  return edges;
};

/** One of the shortest cycles of a walk; nothing if there is none. */
export const findShortestCycle = (
  graph: Graph,
  walk: EdgeAutomaton,
  most = 200,
): Edge[] | undefined => {
  const component = findComponents(graph, walk);
  const sizes = new Map<number, number>();
  for (const each of component) sizes.set(each, (sizes.get(each) ?? 0) + 1);
  let best: Edge[] | undefined;
  let tried = 0;
  for (let place = 0; place < component.length && tried < most && best?.length !== 2; place++) {
    if (sizes.get(component[place]) === 1) continue;
    tried++;
    const found = findShortestPath(
      graph,
      walk,
      place,
      (to) => to === place,
      (to) => component[to] === component[place],
    );
    if (found && (!best || found.length < best.length)) best = found;
  }
  return best;
};
