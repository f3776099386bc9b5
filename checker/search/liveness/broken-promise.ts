import { findFairComponents } from "./fair-components.ts";
import { EnabledConstraints, type FairnessConstraints } from "./fairness.ts";
import { buildFairCycle, type Lasso } from "./lasso.ts";
import { type LivenessTable, negateProperty, StemSearch } from "./question.ts";
import { removeEdges, type StateGraph } from "./state-graph.ts";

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
