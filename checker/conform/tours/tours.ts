import type { AnySpec, Instance, Step } from "../../../specs/language/index.ts";
import type { ActionsOf } from "../../../specs/language/instance.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Read } from "../../../specs/language/type.ts";
import { buildModel } from "../../model/definition/build-model.ts";
import type { Arguments } from "../../model/definition/model.ts";
import { PropertyEvaluator } from "../../model/semantics/property-evaluator.ts";
import { createTransitionSystem } from "../../model/semantics/transition-system.ts";
import type { PlainState } from "../../model/state/plain-state.ts";
import { VisitedStates } from "../../search/visited-states.ts";

// Tests that take every step of a state graph: a shortest way to a step that is still to be taken, and then on as long as there
// is one.

/** A test: an initial state, and the edges from there. */
export interface TourPlan {
  readonly initial: number;
  readonly edges: readonly GraphEdge[];
}

/** How far a test looks for a step that is still to be taken before it ends. */
const MAX_LOOKAHEAD = 3;

/** Plans over the edges that are wanted, along open ones only. What cannot be reached so is left out. */
export const planTours = (
  graph: StateGraph,
  isOpen: (edge: GraphEdge) => boolean,
  isWanted: (edge: GraphEdge) => boolean,
): TourPlan[] => {
  const tree = buildShortestPathTree(graph, isOpen);
  const left = graph.out.map((edges) => edges.filter((edge) => isOpen(edge) && isWanted(edge)));
  const open = graph.out.map((edges) => edges.filter(isOpen));
  const take = (edge: GraphEdge) => {
    const at = left[edge.from].indexOf(edge);
    if (at >= 0) left[edge.from].splice(at, 1);
  };
  const plans: TourPlan[] = [];
  for (const [state, { reachable }] of tree.entries()) {
    while (reachable && left[state].length > 0) {
      const edges = listEdgesTo(state, tree);
      edges.forEach(take);
      const initial = edges[0]?.from ?? state;
      for (let at = state; ; at = (edges.at(-1) as GraphEdge).to) {
        const next = findNextEdges(at, left, open);
        if (next === undefined) break;
        for (const edge of next) {
          take(edge);
          edges.push(edge);
        }
      }
      plans.push({ initial, edges });
    }
  }
  return plans;
};

interface TreeEntry {
  readonly reachable: boolean;
  readonly parentEdge: GraphEdge | undefined;
}

/** The graph's own tree, or another one where that goes along closed edges. */
const buildShortestPathTree = (
  { states, initial, out }: StateGraph,
  isOpen: (edge: GraphEdge) => boolean,
): readonly TreeEntry[] => {
  const ways: TreeEntry[] = states.map((_, i) => ({ reachable: i < initial, by: undefined }));
  const queue = states.slice(0, initial).map((_, i) => i);
  for (const at of queue) {
    for (const edge of out[at]) {
      if (ways[edge.to].reachable || !isOpen(edge)) continue;
      ways[edge.to] = { reachable: true, parentEdge: edge };
      queue.push(edge.to);
    }
  }
  return ways;
};

const listEdgesTo = (state: number, ways: readonly TreeEntry[]): GraphEdge[] => {
  const edges: GraphEdge[] = [];
  for (let edge = ways[state].parentEdge; edge; edge = ways[edge.from].parentEdge) edges.push(edge);
  return edges.reverse();
};

type EdgesByState = readonly (readonly GraphEdge[])[];

/** A step that is still to be taken, from here or from near by: those that stay here first. */
const findNextEdges = (
  from: number,
  left: EdgesByState,
  open: EdgesByState,
): readonly GraphEdge[] | undefined => {
  const here = left[from].find((edge) => edge.to === from) ?? left[from][0];
  if (here) return [here];
  const ways = new Map<number, readonly GraphEdge[]>([[from, []]]);
  for (const [at, way] of ways) {
    if (way.length >= MAX_LOOKAHEAD) return undefined;
    for (const edge of open[at]) {
      if (ways.has(edge.to)) continue;
      const on = [...way, edge];
      if (left[edge.to].length > 0) return on;
      ways.set(edge.to, on);
    }
  }
  return undefined;
};

// A small instance's states and every step between them, within the instance's bounds.

export interface GraphEdge {
  readonly index: number;
  readonly from: number;
  readonly to: number;
  readonly action: string;
  readonly args: Arguments;
}

export interface StateGraph {
  readonly target: string;
  readonly states: readonly PlainState[];
  /** How many of the first states are initial ones. */
  readonly initial: number;
  readonly edges: readonly GraphEdge[];
  /** The edges out of each state, in declared order. */
  readonly out: readonly (readonly GraphEdge[])[];
}

/** @throws SpecError when there are more states than `most`. */
export const buildStateGraph = (instance: Instance<AnySpec>, most: number): StateGraph => {
  const model = buildModel(instance, []);
  const system = createTransitionSystem(model);
  const judge = new PropertyEvaluator(model);
  const reached = new VisitedStates<PlainState>();
  const edges: GraphEdge[] = [];
  const out: GraphEdge[][] = [];

  const indexOf = (state: PlainState, parent: number): number => {
    const key = system.key(state);
    const known = reached.indexOf(key);
    if (known !== undefined) return known;
    if (reached.size >= most) {
      throw new SpecError(
        `${instance.target} has more than ${most} states, too many to visit every step. Take a smaller instance, or raise states.`,
      );
    }
    return reached.add(state, key, parent);
  };

  for (const state of system.initial())
    if (judge.findFailedWithin(state) === undefined) indexOf(state, -1);
  const initial = reached.size;
  for (let from = 0; from < reached.size; from++) {
    out.push([]);
    const before = reached.at(from);
    for (const { action, args, state } of system.successors(before)) {
      if (
        judge.findFailedAllow(before, state, { name: action, args }) !== undefined ||
        judge.findFailedWithin(state) !== undefined
      )
        continue;
      const edge = { index: edges.length, from, to: indexOf(state, from), action, args };
      edges.push(edge);
      out[from].push(edge);
    }
  }
  return { target: instance.target, states: [...reached], initial, edges, out };
};

/** A test: an initial state of the spec, and steps from there, each with the state after it. */
export interface Tour<D extends AnySpec> {
  readonly initial: Read<D["state"]>;
  readonly steps: readonly (Step<ActionsOf<D>> & { readonly state: Read<D["state"]> })[];
}

/** Tests that together take every step of an instance. */
export interface Tours<D extends AnySpec> {
  readonly target: string;
  readonly instance: Instance<D>;
  readonly graph: StateGraph;
  /** Those of the instance, within its bounds, and the steps between them. */
  readonly states: number;
  readonly edges: number;
  readonly tests: readonly Tour<D>[];
  /** Those of all tests: an edge may be taken more than once. */
  readonly steps: number;
}

/**
 * Makes tests for an implementation from the state graph of a small instance. Together they take every step of the graph.
 * @throws SpecError if there are more states than the limit (default: 100,000).
 */
export const tours = <D extends AnySpec>(
  instance: Instance<D>,
  limits: { readonly states?: number } = {},
): Tours<D> => {
  const graph = buildStateGraph(instance, limits.states ?? 100_000);
  const { target, states, edges } = graph;
  const plans = planTours(
    graph,
    () => true,
    () => true,
  );
  const tests = plans.map(({ initial, edges }) => ({
    initial: states[initial],
    steps: edges.map(({ action, args, to }) => ({ name: action, args, state: states[to] })),
  })) as unknown as Tour<D>[];
  const steps = plans.reduce((total, plan) => total + plan.edges.length, 0);
  return { target, instance, graph, states: states.length, edges: edges.length, tests, steps };
};
