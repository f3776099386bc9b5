// Applies `finitelyOften`: the stem of a counterexample may take such a step, but its loop may not.
//
// An action can be both finite and fair, as the expiry of a lease is. The two assumptions may then
// contradict each other. If a worker never releases its lease, but takes it again whenever it has
// expired, no fair run has a last expiry. Every property would hold, for lack of runs. So in the
// states from which fair steps lead to no loop without finite steps, fairness wins: a loop may take
// the finite steps that are fair. Every finite run can thus be continued, which TLA+ calls machine
// closure.
//
// An entry such as "early tick" assumes less. Time goes on, but the other steps are eventually fast
// enough. A loop may still take the tick wherever the design waits: in a state where the unlisted
// actions can fairly stop, or on a fair loop of them, such as polling.
import { cutEdges, listStates, type StateGraph, toLazyGraph } from "../state-graph.ts";
import { markStatesThatReach } from "./backward-search.ts";
import { findFairComponents } from "./fair-components.ts";
import { EnabledConstraints, type FairnessConstraints } from "./fairness.ts";

/** The steps that a run may repeat forever. The others are `CUT`, and so still count as enabled. */
export interface LoopGraph extends StateGraph {
  /** Set if it has finite steps, because fairness forces them or the design waits for them. */
  readonly hasForcedSteps?: true;
}

/** Cuts every finite step. That is cheaper than `buildLoopGraph`, and leaves some of its loops. */
export const cutFiniteSteps = (graph: StateGraph, fairness: FairnessConstraints): LoopGraph =>
  fairness.isFinite?.includes(true) ? cutEdges(graph, fairness.isFinite) : graph;

/** Cuts the finite steps, except for those of "early" actions in the states where the design waits. */
const cutUnawaitedSteps = (graph: StateGraph, fairness: FairnessConstraints): LoopGraph => {
  const loops = cutFiniteSteps(graph, fairness);
  if (!fairness.isEarly?.includes(true)) return loops;
  const unlisted: FairnessConstraints = {
    kinds: fairness.kinds,
    constraintsOf: fairness.constraintsOf.map((own, label) =>
      fairness.isFinite?.[label] ? [] : own,
    ),
  };
  const enabled = new EnabledConstraints(graph, unlisted);
  const { offsets, targets, labels } = graph;
  for (const component of findFairComponents(loops, unlisted, enabled, listStates(graph))) {
    for (const state of component)
      for (let edge = offsets[state]; edge < offsets[state + 1]; edge++)
        if (fairness.isEarly[labels[edge]]) loops.targets[edge] = targets[edge];
  }
  return { ...loops, hasForcedSteps: true };
};

export const buildLoopGraph = (
  graph: StateGraph,
  fairness: FairnessConstraints,
  enabled: EnabledConstraints,
): LoopGraph => {
  const loops = cutUnawaitedSteps(graph, fairness);
  const isFair = fairness.constraintsOf.map((constraints) => constraints.length > 0);
  if (!fairness.isFinite?.some((isListed, label) => isListed && isFair[label])) return loops;

  const canStop = new Uint8Array(graph.states);
  const isUnfair = isFair.map((fair) => !fair);
  const fairLoops = cutUnawaitedSteps(cutEdges(graph, isUnfair), fairness);
  for (const component of findFairComponents(fairLoops, fairness, enabled, listStates(graph)))
    for (const state of component) canStop[state] = 1;
  const fairSteps = toLazyGraph(graph, (label) => isFair[label]);
  const marking = markStatesThatReach(fairSteps, () => false, { acceptsCut: true, known: canStop });
  while (!marking.next().done);
  if (!canStop.includes(0)) return loops;

  const { offsets, targets, labels } = graph;
  for (let state = 0; state < graph.states; state++) {
    if (canStop[state] === 1) continue;
    for (let edge = offsets[state]; edge < offsets[state + 1]; edge++)
      if (isFair[labels[edge]]) loops.targets[edge] = targets[edge];
  }
  return { ...loops, hasForcedSteps: true };
};
