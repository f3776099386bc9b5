// A run that goes on for ever, in finite words: a stem, and a cycle that it does not leave.

import type { LivenessTable } from "../liveness-table.ts";
import { removeEdges, type StateGraph } from "../state-graph.ts";
import { findFairComponents } from "./fair-components.ts";
import { EnabledConstraints, type FairnessConstraints } from "./fairness.ts";

/** A way round, from its first state back to it. One state, and no step, stays where it is. */
export interface Cycle {
  readonly states: readonly number[];
  /** Of the step from each state. */
  readonly labels: readonly number[];
}
/** The states on the way to the cycle, whose first state is the last of them. */
export interface Lasso {
  readonly stem: readonly number[];
  readonly cycle: Cycle;
}

/** A cycle within a fair component, from this state on, that is fair and comes to a state of `visited`, if that is given. */
export const buildFairCycle = (
  graph: StateGraph,
  fairness: FairnessConstraints,
  enabled: EnabledConstraints,
  component: ReadonlySet<number>,
  start: number,
  visited?: Uint8Array,
): Cycle => {
  const owed = new CycleObligations(fairness, enabled, visited);
  owed.visit(start);
  const way: PathStep[] = [];
  const at = () => way.at(-1)?.[0] ?? start;
  const goOn = (isWanted: (state: number, label: number) => boolean) => {
    for (const step of findShortestPath(graph, component, at(), isWanted)) {
      owed.take(step[1]);
      owed.visit(step[0]);
      way.push(step);
    }
  };
  for (;;) {
    while (!owed.areMet) goOn((state, label) => owed.isAdvancedBy(state, label));
    if (at() === start) break;
    goOn((state) => state === start);
  }
  return {
    states: [start, ...way.slice(0, -1).map(([state]) => state)],
    labels: way.map(([, label]) => label),
  };
};

/** What a cycle must still do. A strong constraint is owed from the first state on that enables it. */
class CycleObligations {
  readonly #fairness: FairnessConstraints;
  readonly #enabled: EnabledConstraints;
  readonly #visited: Uint8Array | undefined;
  readonly #paid: Uint8Array;
  readonly #isOwed: Uint8Array;
  #isVisited: boolean;

  constructor(
    fairness: FairnessConstraints,
    enabled: EnabledConstraints,
    visited: Uint8Array | undefined,
  ) {
    this.#fairness = fairness;
    this.#enabled = enabled;
    this.#visited = visited;
    this.#isVisited = visited === undefined;
    this.#paid = new Uint8Array(fairness.kinds.length);
    this.#isOwed = Uint8Array.from(fairness.kinds, (kind) => (kind === "weak" ? 1 : 0));
  }

  visit(state: number): void {
    if (this.#visited?.[state] === 1) this.#isVisited = true;
    this.#fairness.kinds.forEach((kind, constraint) => {
      const isEnabled = this.#enabled.has(state, constraint);
      if (kind === "weak" && !isEnabled) this.#paid[constraint] = 1;
      if (kind === "strong" && isEnabled) this.#isOwed[constraint] = 1;
    });
  }

  take(label: number): void {
    for (const constraint of this.#fairness.constraintsOf[label]) this.#paid[constraint] = 1;
  }

  get areMet(): boolean {
    return (
      this.#isVisited &&
      this.#isOwed.every((isOwed, constraint) => !isOwed || this.#paid[constraint] === 1)
    );
  }

  /** Whether this step, or the state it leads to, pays some of what is owed. */
  isAdvancedBy(state: number, label: number): boolean {
    const { kinds, constraintsOf } = this.#fairness;
    const isUnpaid = (constraint: number) =>
      this.#isOwed[constraint] === 1 && this.#paid[constraint] === 0;
    if (constraintsOf[label].some(isUnpaid)) return true;
    if (!this.#isVisited && this.#visited?.[state] === 1) return true;
    return kinds.some(
      (kind, constraint) =>
        kind === "weak" && isUnpaid(constraint) && !this.#enabled.has(state, constraint),
    );
  }
}

type PathStep = readonly [to: number, label: number];

/** A shortest way within the component to a step that is wanted. */
const findShortestPath = (
  { offsets, targets, labels }: StateGraph,
  component: ReadonlySet<number>,
  start: number,
  isWanted: (state: number, label: number) => boolean,
): PathStep[] => {
  const cameBy = new Map<number, readonly [from: number, label: number]>();
  const queue = [start];
  for (let i = 0; i < queue.length; i++) {
    const from = queue[i];
    for (let edge = offsets[from]; edge < offsets[from + 1]; edge++) {
      const [target, label] = [targets[edge], labels[edge]];
      if (!component.has(target)) continue;
      if (isWanted(target, label)) {
        const way: PathStep[] = [[target, label]];
        for (let at = from; at !== start; at = cameBy.get(at)![0])
          way.push([at, cameBy.get(at)![1]]);
        return way.reverse();
      }
      if (target === start || cameBy.has(target)) continue;
      cameBy.set(target, [from, label]);
      queue.push(target);
    }
  }
  throw new Error(
    "internal error: a fair component has no fair cycle. Please report it with the spec.",
  );
};

// What is asked of all fair runs, in the terms of a graph: which states a run that breaks the promise stays in, from where on.

/** A run breaks the promise that comes to a state of `from`, stays in `stays` for ever and, if need be, visits `visited` for ever. */
export interface ViolationPattern {
  /** Undefined: in an initial state, and nowhere else. */
  readonly from: Uint8Array | undefined;
  readonly stays: Uint8Array;
  readonly visited?: Uint8Array;
}

export const negateProperty = ({ kind, raised, met }: LivenessTable): ViolationPattern => {
  const unmet = met.map((isMet) => 1 - isMet);
  const all = new Uint8Array(met.length).fill(1);
  switch (kind) {
    case "eventually":
      return { from: undefined, stays: unmet };
    case "leadsTo":
      return { from: raised, stays: unmet };
    case "infinitelyOften":
      return { from: all, stays: unmet };
    case "eventuallyAlways":
      return { from: all, stays: all, visited: unmet };
  }
};

/**
 * Shortest ways to where a promise is being broken: breadth first over the states before and, apart from them, those from
 * where on it is. A place is a state, plus the number of states once the run stays.
 */
export class StemSearch {
  readonly #graph: StateGraph;
  readonly #parent: Int32Array;
  /** The states in which a run may stay from some point on, the nearest first. */
  readonly reached: Int32Array;

  constructor(graph: StateGraph, { from, stays }: ViolationPattern) {
    const { states, initial, offsets, targets } = graph;
    this.#graph = graph;
    this.#parent = new Int32Array(2 * states).fill(-2);
    // Memory that is not written costs nothing.
    const queue = new Int32Array(2 * states);
    const reached = new Int32Array(states);
    let [queued, staying] = [0, 0];
    const come = (place: number, parent: number) => {
      if (this.#parent[place] !== -2) return;
      this.#parent[place] = parent;
      queue[queued++] = place;
      if (place >= states) reached[staying++] = place - states;
      else if (from?.[place] === 1 && stays[place] === 1) come(place + states, place);
    };
    for (const state of initial) {
      if (from !== undefined) come(state, -1);
      else if (stays[state] === 1) come(state + states, -1);
    }
    for (let i = 0; i < queued; i++) {
      const place = queue[i];
      const state = place % states;
      for (let edge = offsets[state]; edge < offsets[state + 1]; edge++) {
        if (place < states) come(targets[edge], place);
        else if (stays[targets[edge]] === 1) come(targets[edge] + states, place);
      }
    }
    this.reached = reached.subarray(0, staying);
  }

  /** The states on a shortest way to a reached one, from an initial state on. */
  pathTo(state: number): number[] {
    const { states } = this.#graph;
    const way: number[] = [];
    for (let place = state + states; place >= 0; place = this.#parent[place]) {
      // Beginning to stay is no step.
      if (way.at(-1) !== place % states) way.push(place % states);
    }
    return way.reverse();
  }
}

/** A fair run that breaks the promise, with a shortest stem; undefined when every fair run keeps it. */
export const findLasso = (
  graph: StateGraph,
  fairness: FairnessConstraints,
  promised: LivenessTable,
  enabled = new EnabledConstraints(graph, fairness),
): Lasso | undefined => {
  const question = negateProperty(promised);
  const ways = new StemSearch(graph, question);
  // The stem may take a step that meets the promise, and the cycle may not. Such a step still counts as enabled.
  const cycleGraph = promised.isMetByStep ? removeEdges(graph, promised.isMetByStep) : graph;
  const fair = findFairComponents(cycleGraph, fairness, enabled, ways.reached, question.visited);
  if (fair.length === 0) return undefined;
  const fairAt = new Int32Array(graph.states).fill(-1);
  fair.forEach((states, i) => {
    for (const state of states) fairAt[state] = i;
  });
  const nearest = ways.reached.find((state) => fairAt[state] >= 0)!;
  const component = new Set(fair[fairAt[nearest]]);
  return {
    stem: ways.pathTo(nearest),
    cycle: buildFairCycle(cycleGraph, fairness, enabled, component, nearest, question.visited),
  };
};
