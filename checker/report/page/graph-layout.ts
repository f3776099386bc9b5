import { Graph, layout } from "@dagrejs/dagre";
import type { StateGraph } from "./state-graph.ts";

type Point = readonly [x: number, y: number];

export interface GraphLayout {
  readonly width: number;
  readonly height: number;
  /** By state. */
  readonly places: readonly Point[];
  readonly lines: readonly {
    readonly from: number;
    readonly to: number;
    readonly points: readonly Point[];
  }[];
}

/** Where states and the lines between them are drawn: from top to bottom, with few crossings. */
export const layOutGraph = ({ states }: StateGraph): GraphLayout => {
  const graph = new Graph();
  graph.setGraph({ rankdir: "TB", nodesep: 18, ranksep: 38, marginx: 24, marginy: 24 });
  graph.setDefaultEdgeLabel(() => ({}));
  states.forEach((_, at) => void graph.setNode(String(at), { width: 22, height: 22 }));
  // Several steps between two states are one line, and a step that changes nothing is none.
  for (const [from, { steps }] of states.entries())
    for (const { to } of steps) if (to !== from) graph.setEdge(String(from), String(to));
  layout(graph);
  const { width = 0, height = 0 } = graph.graph() as {
    readonly width?: number;
    readonly height?: number;
  };
  const pointOf = ({ x, y }: { readonly x: number; readonly y: number }): Point => [
    Math.round(x),
    Math.round(y),
  ];
  return {
    width: Math.ceil(width),
    height: Math.ceil(height),
    places: states.map((_, at) => pointOf(graph.node(String(at)) as { x: number; y: number })),
    lines: graph.edges().map((edge: { readonly v: string; readonly w: string }) => {
      const { points } = graph.edge(edge) as {
        readonly points: readonly { x: number; y: number }[];
      };
      return { from: Number(edge.v), to: Number(edge.w), points: points.map(pointOf) };
    }),
  };
};
