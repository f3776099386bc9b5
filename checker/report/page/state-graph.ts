// All states of a small instance with the steps between them, and what every guard said on the way.

import { Graph, layout } from "@dagrejs/dagre";
import type { Model } from "../../model/definition/model.ts";
import { stateToJson } from "../../model/semantics/json.ts";
import { PropertyEvaluator } from "../../model/semantics/property-evaluator.ts";
import { buildState } from "../../model/state/build-state.ts";
import type { PlainState } from "../../model/state/plain-state.ts";
import { getStateKey } from "../../model/state/state-key.ts";
import type { Json } from "../../result.ts";
import { listSteps } from "../../search/enabled-steps.ts";
import { toNamedStep } from "../../trace/walker.ts";
import { formatAction } from "../value-text.ts";

export interface GraphState {
  readonly state: { readonly [variable: string]: Json };
  /** The state before it on a shortest run; absent of an initial state. */
  readonly before?: number;
  /** The witnesses that it is the first to be. */
  readonly witnesses: readonly string[];
  readonly steps: readonly { readonly to: number; readonly call: string }[];
}

export interface StateGraph {
  readonly states: readonly GraphState[];
  /** How often each condition refused a step, by `action` or `action.condition`. */
  readonly refused: ReadonlyMap<string, number>;
}

/** Undefined where there are more states than these. */
export const buildStateGraph = (model: Model, most: number): StateGraph | undefined => {
  const judge = new PropertyEvaluator(model);
  const known = new Map<string, number>();
  const found: { readonly state: PlainState; readonly before?: number }[] = [];
  const numberOf = (state: PlainState, before?: number): number => {
    const key = getStateKey(model.variables, state);
    const at = known.get(key) ?? found.length;
    if (at === found.length) {
      known.set(key, at);
      found.push({ state, ...(before !== undefined && { before }) });
    }
    return at;
  };
  for (const initial of model.initials)
    numberOf(buildState(model.variables, initial, `${model.spec.name}: init`));
  const refused = new Map<string, number>();
  const witnessed = new Set<string>();
  const states: GraphState[] = [];
  for (let at = 0; at < found.length; at++) {
    if (found.length > most) return undefined;
    const { state, before } = found[at];
    const choices = listSteps(model, judge, state);
    for (const { action, condition, text } of choices.refused) {
      if (text === undefined) continue;
      const name = condition === undefined ? action.name : `${action.name}.${condition}`;
      refused.set(name, (refused.get(name) ?? 0) + 1);
    }
    const witnesses = judge.findWitnesses(state, witnessed);
    for (const name of witnesses) witnessed.add(name);
    const steps = choices.possible.map((choice) => {
      const { action, args } = toNamedStep(choice);
      return { to: numberOf(choice.after, at), call: formatAction(action, args) };
    });
    states.push({
      state: stateToJson(model.variables, state),
      ...(before !== undefined && { before }),
      witnesses,
      steps,
    });
  }
  return { states, refused };
};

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
