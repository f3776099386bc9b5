// Finds the strongly connected components of a state graph in which a fair run can stay forever.
import { CUT, type StateGraph } from "../state-graph.ts";
import type { EnabledConstraints, FairnessConstraints } from "./fairness.ts";

/** Replaces a state's discovery number once its component is complete. */
const CLOSED = 0x7fffffff;

/**
 * Finds the strongly connected components of a subgraph, with an iterative version of Tarjan's
 * algorithm ("Depth-First Search and Linear Graph Algorithms", SIAM J. Comput. 1(2), 1972). A
 * single state can be a component, because a run may stutter.
 */
export class ComponentFinder {
  readonly #graph: StateGraph;
  /** The id of the subgraph that each state belongs to. The caller fills it in. */
  readonly part: Int32Array;
  /** The discovery number of each state, starting at 1. It is 0 for an unvisited state. */
  readonly #order: Int32Array;
  /** Tarjan's low-link: the smallest discovery number of a reachable open state. */
  readonly #lowLink: Int32Array;
  /** The next edge to follow from each state. */
  readonly #nextEdge: Float64Array;
  readonly #mayStayIn: (state: number) => boolean;
  #discovered = 0;

  /** Most components are single states, so these are dropped unless `mayStayIn` accepts them. */
  constructor(graph: StateGraph, mayStayIn: (state: number) => boolean) {
    this.#graph = graph;
    this.#mayStayIn = mayStayIn;
    this.part = new Int32Array(graph.states);
    this.#order = new Int32Array(graph.states);
    this.#lowLink = new Int32Array(graph.states);
    this.#nextEdge = new Float64Array(graph.states);
  }

  /** Returns the components of subgraph `id`, which consists of `states`. */
  find(states: Int32Array, id: number): Int32Array[] {
    for (const state of states) this.#order[state] = 0;
    this.#discovered = 0;
    const found: Int32Array[] = [];
    for (const state of states) if (this.#order[state] === 0) this.#searchFrom(state, id, found);
    return found;
  }

  #searchFrom(root: number, id: number, found: Int32Array[]): void {
    const { offsets, targets } = this.#graph;
    const open: number[] = [];
    const path: number[] = [];
    const enter = (state: number) => {
      this.#order[state] = this.#lowLink[state] = ++this.#discovered;
      this.#nextEdge[state] = offsets[state];
      open.push(state);
      path.push(state);
    };
    enter(root);
    while (path.length > 0) {
      const state = path[path.length - 1];
      const edge = this.#nextEdge[state]++;
      if (edge < offsets[state + 1]) {
        const target = targets[edge];
        if (target === CUT || this.part[target] !== id) continue;
        if (this.#order[target] === 0) enter(target);
        else if (this.#order[target] !== CLOSED)
          this.#lowLink[state] = Math.min(this.#lowLink[state], this.#order[target]);
      } else {
        path.pop();
        const parent = path.at(-1);
        if (parent !== undefined)
          this.#lowLink[parent] = Math.min(this.#lowLink[parent], this.#lowLink[state]);
        if (this.#lowLink[state] === this.#order[state]) this.#close(state, open, found);
      }
    }
  }

  #close(root: number, open: number[], found: Int32Array[]): void {
    if (open[open.length - 1] === root && !this.#mayStayIn(root)) {
      this.#order[open.pop()!] = CLOSED;
      return;
    }
    const first = open.lastIndexOf(root);
    const component = Int32Array.from(open.splice(first));
    for (const state of component) this.#order[state] = CLOSED;
    found.push(component);
  }
}

/** The states of a component in which a fair run can stay forever. */
export type FairComponent = Int32Array;

/**
 * Finds the maximal fair components within the states `among`. If `visited` is given, a component
 * must also contain one of the states that it marks. The constraints in `idle` count as taken in
 * their states.
 *
 * If a strong constraint is enabled in a component but never taken inside it, a fair run must avoid
 * the states that enable it. Those states are removed and the rest is decomposed again (Emerson and
 * Lei, "Modalities for Model Checking", Science of Computer Programming 8, 1987; Lichtenstein and
 * Pnueli, POPL 1985).
 */
export const findFairComponents = (
  graph: StateGraph,
  fairness: FairnessConstraints,
  enabled: EnabledConstraints,
  among: Int32Array,
  visited?: Uint8Array,
  idle?: EnabledConstraints,
): FairComponent[] => {
  // The graph has no self-loops, so stuttering is fair only in a state that enables no constraint.
  const components = new ComponentFinder(graph, (state) => !enabled.hasAny(state, idle));
  const { part } = components;
  let parts = 0;
  const fair: FairComponent[] = [];
  const split = (states: Int32Array): Int32Array[] => {
    const id = ++parts;
    for (const state of states) part[state] = id;
    return components.find(states, id);
  };
  const work = split(among);
  for (let component = work.pop(); component !== undefined; component = work.pop()) {
    if (visited && !component.some((state) => visited[state] === 1)) continue;
    const id = ++parts;
    for (const state of component) part[state] = id;
    const { isUnfair, forbidden } = checkComponent(graph, fairness, enabled, component, part, idle);
    if (isUnfair) continue;
    if (forbidden.length === 0) {
      fair.push(component);
      continue;
    }
    const rest = component.filter(
      (state) => !forbidden.some((constraint) => enabled.has(state, constraint)),
    );
    for (const smaller of split(rest)) work.push(smaller);
  }
  return fair;
};

/**
 * Examines the constraints that no edge inside the component takes. `isUnfair` is set if a weak one
 * is enabled in every state. `forbidden` lists the strong ones that are enabled in some state.
 */
const checkComponent = (
  { offsets, targets, labels }: StateGraph,
  { kinds, constraintsOf }: FairnessConstraints,
  enabled: EnabledConstraints,
  component: Int32Array,
  part: Int32Array,
  idle: EnabledConstraints | undefined,
): { readonly isUnfair: boolean; readonly forbidden: readonly number[] } => {
  const isTaken = new Uint8Array(kinds.length);
  for (const state of component) {
    for (let edge = offsets[state]; edge < offsets[state + 1]; edge++) {
      if (targets[edge] === CUT || part[targets[edge]] !== part[state]) continue;
      for (const constraint of constraintsOf[labels[edge]]) isTaken[constraint] = 1;
    }
  }
  const untaken = kinds
    .map((_, constraint) => constraint)
    .filter((constraint) => !isTaken[constraint])
    .filter((constraint) => !(idle && component.some((state) => idle.has(state, constraint))));
  const isUnfair = untaken.some(
    (constraint) =>
      kinds[constraint] === "weak" && component.every((state) => enabled.has(state, constraint)),
  );
  const forbidden = untaken.filter(
    (constraint) =>
      kinds[constraint] === "strong" && component.some((state) => enabled.has(state, constraint)),
  );
  return { isUnfair, forbidden };
};
