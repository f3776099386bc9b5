// The explicit state graph that an engine builds for the liveness check.

/** The target of a step that a bound cut off. It counts as enabled, but no run can take it. */
export const CUT = -1;

/**
 * The reachable states and their edges, in compressed sparse row form: the edges of state `s` are
 * numbered from `offsets[s]` up to `offsets[s + 1]`. Self-loops are omitted, because a run may
 * stutter in any state anyway.
 */
export interface StateGraph {
  readonly states: number;
  readonly initial: readonly number[];
  readonly offsets: Float64Array;
  /** The state that each edge leads to, or `CUT`. */
  readonly targets: Int32Array;
  /** The label of each edge, which determines the fairness constraints that it falls under. */
  readonly labels: Int32Array;
}

/** A graph whose edges may be computed on demand. */
export interface LazyGraph {
  readonly states: number;
  /** Passes the targets of a state's steps to `isWanted`, in any order, until it accepts one. */
  hasStep(state: number, isWanted: (target: number) => boolean): boolean;
  /** A state with a step to this one, if one is known without any work, or else -1. */
  parentOf?(state: number): number;
}

export const toLazyGraph = (
  { states, offsets, targets, labels }: StateGraph,
  isUsable: (label: number) => boolean = () => true,
): LazyGraph => ({
  states,
  hasStep: (state, isWanted) => {
    for (let edge = offsets[state]; edge < offsets[state + 1]; edge++)
      if (isUsable(labels[edge]) && isWanted(targets[edge])) return true;
    return false;
  },
});

/** Builds a graph one state at a time, in the order of the states' indexes. */
export class GraphBuilder {
  readonly #initial: readonly number[];
  #offsets = new Float64Array(1 << 10);
  #targets = new Int32Array(1 << 12);
  #labels = new Int32Array(1 << 12);
  #states = 0;
  #edges = 0;
  #loopOffsets = new Float64Array(1 << 10);
  #loopLabels = new Int32Array(1 << 10);
  #loops = 0;

  constructor(initial: readonly number[]) {
    this.#initial = initial;
  }

  /** Adds an edge from the current state. */
  addEdge(target: number, label: number): void {
    if (target === this.#states) {
      this.#addSelfLoop(label);
      return;
    }
    if (this.#edges === this.#targets.length) {
      this.#targets = copyInto(this.#targets, new Int32Array(2 * this.#edges));
      this.#labels = copyInto(this.#labels, new Int32Array(2 * this.#edges));
    }
    this.#targets[this.#edges] = target;
    this.#labels[this.#edges++] = label;
  }

  #addSelfLoop(label: number): void {
    const isFirst = this.#loops === this.#loopOffsets[this.#states];
    if (!isFirst && this.#loopLabels[this.#loops - 1] === label) return;
    if (this.#loops === this.#loopLabels.length)
      this.#loopLabels = copyInto(this.#loopLabels, new Int32Array(2 * this.#loops));
    this.#loopLabels[this.#loops++] = label;
  }

  /** Finishes the current state and moves on to the next. */
  endState(): void {
    if (this.#states + 2 > this.#offsets.length) {
      this.#offsets = copyInto(this.#offsets, new Float64Array(2 * this.#offsets.length));
      this.#loopOffsets = copyInto(this.#loopOffsets, new Float64Array(this.#offsets.length));
    }
    this.#offsets[++this.#states] = this.#edges;
    this.#loopOffsets[this.#states] = this.#loops;
  }

  /** The number of finished states. */
  get states(): number {
    return this.#states;
  }

  get bytes(): number {
    const arrays = [
      this.#offsets,
      this.#targets,
      this.#labels,
      this.#loopOffsets,
      this.#loopLabels,
    ];
    return arrays.reduce((sum, { byteLength }) => sum + byteLength, 0);
  }

  /** Returns the labels of the steps that change nothing, which `build` omits. */
  buildSelfLoops(): Pick<StateGraph, "states" | "offsets" | "labels"> {
    return {
      states: this.#states,
      offsets: this.#loopOffsets.subarray(0, this.#states + 1),
      labels: this.#loopLabels.subarray(0, this.#loops),
    };
  }

  build(): StateGraph {
    return {
      states: this.#states,
      initial: this.#initial,
      offsets: this.#offsets.subarray(0, this.#states + 1),
      targets: this.#targets.subarray(0, this.#edges),
      labels: this.#labels.subarray(0, this.#edges),
    };
  }
}

export const listStates = ({ states }: StateGraph): Int32Array =>
  new Int32Array(states).map((_, state) => state);

/** Returns a copy of the graph in which the edges with the selected labels are `CUT`. */
export const cutEdges = (graph: StateGraph, isCut: readonly boolean[]): StateGraph => {
  const { labels } = graph;
  const targets = graph.targets.slice();
  // All bits of `CUT` are set, so this needs no branch.
  const masks = Int32Array.from(isCut, (cut) => (cut ? CUT : 0));
  for (let edge = 0; edge < targets.length; edge++) targets[edge] |= masks[labels[edge]];
  return { ...graph, targets };
};

/** In the graph of an unfinished search, cuts the edges to states that are not expanded yet. */
export const cutFrontier = (graph: StateGraph): StateGraph => {
  const { states } = graph;
  const targets = graph.targets.slice();
  for (let edge = 0; edge < targets.length; edge++)
    if (targets[edge] >= states) targets[edge] = CUT;
  return { ...graph, targets, initial: graph.initial.filter((state) => state < states) };
};

/** Returns a copy of the graph without the edges that `isRemoved` selects. */
export const removeEdges = (
  graph: StateGraph,
  isRemoved: (from: number, to: number) => boolean,
): StateGraph => {
  const offsets = new Float64Array(graph.offsets.length);
  const targets = new Int32Array(graph.targets.length);
  const labels = new Int32Array(graph.labels.length);
  let edgeCount = 0;
  for (let state = 0; state < graph.states; state++) {
    for (let edge = graph.offsets[state]; edge < graph.offsets[state + 1]; edge++) {
      if (graph.targets[edge] !== CUT && isRemoved(state, graph.targets[edge])) continue;
      targets[edgeCount] = graph.targets[edge];
      labels[edgeCount++] = graph.labels[edge];
    }
    offsets[state + 1] = edgeCount;
  }
  return {
    ...graph,
    offsets,
    targets: targets.subarray(0, edgeCount),
    labels: labels.subarray(0, edgeCount),
  };
};

const copyInto = <T extends Int32Array | Float64Array>(from: T, to: T): T => {
  to.set(from);
  return to;
};
