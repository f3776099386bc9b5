// The orders that a search has to respect.
import type { Operation } from "./operation.ts";
import type { PartialOrder } from "./order-search.ts";

export type OrderEdge = readonly [from: number, to: number];

export const buildOrder = (nodes: number, edges: readonly OrderEdge[]): PartialOrder => {
  const successors: number[][] = Array.from({ length: nodes }, () => []);
  const inDegree = new Int32Array(nodes);
  for (const [from, to] of edges) {
    successors[from].push(to);
    inDegree[to]++;
  }
  return { successors, inDegree };
};

/** An operation precedes all that start after its end. A chain of barriers keeps the number of edges linear. */
export const buildRealTimeOrder = (
  operations: readonly Operation[],
  extraEdges: readonly OrderEdge[] = [],
): PartialOrder => {
  const byStart = [...operations.keys()].sort((a, b) => operations[a].start - operations[b].start);
  const byEnd = byStart
    .filter((i) => operations[i].end !== Infinity)
    .sort((a, b) => operations[a].end - operations[b].end);
  const edges = [...extraEdges];
  let nodes = operations.length;
  let ended = 0;
  for (const i of byStart) {
    const hasEnded = () =>
      ended < byEnd.length && operations[byEnd[ended]].end < operations[i].start;
    if (hasEnded()) {
      if (nodes > operations.length) edges.push([nodes - 1, nodes]);
      while (hasEnded()) edges.push([byEnd[ended++], nodes]);
      nodes++;
    }
    if (nodes > operations.length) edges.push([nodes - 1, i]);
  }
  return buildOrder(nodes, edges);
};
