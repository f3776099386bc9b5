import type { StateGraph } from "../state-graph.ts";
import type { EnabledConstraints, FairnessConstraints } from "./fairness.ts";

const CLOSED = 0x7fffffff;

/**
 * Finds strongly connected components of parts of a graph, one state alone included: a run may stay where it is. Tarjan,
 * "Depth-First Search and Linear Graph Algorithms", SIAM J. Comput. 1(2), 1972, without recursion.
 */
export class ComponentFinder {
  readonly #graph: StateGraph;
  /** Which part a state belongs to; the caller's to write. */
  readonly part: Int32Array;
  /** By state: its number in order of discovery, from 1, CLOSED once its component is known; and the least open one it leads to. */
  readonly #order: Int32Array;
  readonly #low: Int32Array;
  readonly #next: Float64Array;
  readonly #mayStayIn: (state: number) => boolean;
  #discovered = 0;

  /** A component of one state is left out unless a run may stay in it. Most components of most graphs are single states. */
  constructor(graph: StateGraph, mayStayIn: (state: number) => boolean) {
    this.#graph = graph;
    this.#mayStayIn = mayStayIn;
    this.part = new Int32Array(graph.states);
    this.#order = new Int32Array(graph.states);
    this.#low = new Int32Array(graph.states);
    this.#next = new Float64Array(graph.states);
  }

  /** The components of the part `id`, which has these states. */
  find(states: Int32Array, id: number): Int32Array[] {
    for (const state of states) this.#order[state] = 0;
    this.#discovered = 0;
    const found: Int32Array[] = [];
    for (const state of states) if (this.#order[state] === 0) this.#from(state, id, found);
    return found;
  }

  #from(root: number, id: number, found: Int32Array[]): void {
    const { offsets, targets } = this.#graph;
    const open: number[] = [];
    const path: number[] = [];
    const enter = (state: number) => {
      this.#order[state] = this.#low[state] = ++this.#discovered;
      this.#next[state] = offsets[state];
      open.push(state);
      path.push(state);
    };
    enter(root);
    while (path.length > 0) {
      const state = path[path.length - 1];
      const edge = this.#next[state]++;
      if (edge < offsets[state + 1]) {
        const target = targets[edge];
        if (this.part[target] !== id) continue;
        if (this.#order[target] === 0) enter(target);
        else if (this.#order[target] !== CLOSED)
          this.#low[state] = Math.min(this.#low[state], this.#order[target]);
      } else {
        path.pop();
        const parent = path.at(-1);
        if (parent !== undefined) this.#low[parent] = Math.min(this.#low[parent], this.#low[state]);
        if (this.#low[state] === this.#order[state]) this.#close(state, open, found);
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

/** A part of a graph in which a run can stay for ever and be fair; together with others like it, all such parts. */
export type FairComponent = Int32Array;

/**
 * The largest parts in which fair runs can stay for ever, among these states; given `visited`, runs that come to one of those
 * again and again. What is strongly fair and can be done in a component, but not within it, must not be possible at all: the
 * states in which it is are taken out, and what is left is split again (Emerson and Lei, "Modalities for Model Checking",
 * Science of Computer Programming 8, 1987; Lichtenstein and Pnueli, POPL 1985).
 */
export const findFairComponents = (
  graph: StateGraph,
  fairness: FairnessConstraints,
  enabled: EnabledConstraints,
  among: Int32Array,
  visited?: Uint8Array,
): FairComponent[] => {
  // No step leads from a state to itself, so staying in one is fair only if it enables no constraint.
  const components = new ComponentFinder(graph, (state) => !enabled.hasAny(state));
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
    const { isUnfair, forbidden } = checkComponent(graph, fairness, enabled, component, part);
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

/** Whether no run can stay there and be weakly fair, and else what is strongly fair and can be done there, but never is. */
const checkComponent = (
  { offsets, targets, labels }: StateGraph,
  { kinds, constraintsOf }: FairnessConstraints,
  enabled: EnabledConstraints,
  component: Int32Array,
  part: Int32Array,
): { readonly isUnfair: boolean; readonly forbidden: readonly number[] } => {
  const isTaken = new Uint8Array(kinds.length);
  for (const state of component) {
    for (let edge = offsets[state]; edge < offsets[state + 1]; edge++) {
      if (part[targets[edge]] !== part[state]) continue;
      for (const constraint of constraintsOf[labels[edge]]) isTaken[constraint] = 1;
    }
  }
  const untaken = kinds
    .map((_, constraint) => constraint)
    .filter((constraint) => !isTaken[constraint]);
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
