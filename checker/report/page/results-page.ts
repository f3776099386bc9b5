// The page of results without a counterexample: what was checked, how much of the spec that exercised, and of small instances every
// state.
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import type { Model } from "../../model/definition/model.ts";
import { buildModel } from "../../model/definition/model-of.ts";
import type { Result } from "../../result.ts";
import { sourceFinder } from "../source-location.ts";
import { strengthRows } from "../strength-rows.ts";
import { documentOf } from "./document.ts";
import { graphLayout } from "./graph-layout.ts";
import { shapesOf } from "./shape.ts";
import { type StateGraph, stateGraph } from "./state-graph.ts";

export interface Found {
  readonly result: Result;
  readonly instance: Instance<AnySpec>;
}

/** Nobody reads a larger graph; and not more than these on one page. */
const MOST_STATES = 300;
const MOST_GRAPHS = 10;

export const resultsPage = (found: readonly Found[], cwd: string): string => {
  let graphs = 0;
  const results = found.map(({ result, instance }) => {
    const model = buildModel(instance, undefined, false);
    const isSmall =
      result.states <= MOST_STATES && result.verdict !== "error" && graphs < MOST_GRAPHS;
    const graph = isSmall ? stateGraph(model, MOST_STATES) : undefined;
    if (graph !== undefined) graphs++;
    return resultData(result, model, graph, cwd);
  });
  const title =
    results.length === 1
      ? `${results[0].verdict} – ${results[0].target}`
      : `${results.length} targets`;
  return documentOf({ results }, title, ["parts.js", "graph.js", "results.js"]);
};

const resultData = (result: Result, model: Model, graph: StateGraph | undefined, cwd: string) => {
  const { target, mutant, verdict, expected, states, depth, message, properties } = result;
  const source = sourceFinder(model.instance.address?.module, model.spec, cwd);
  return {
    ...{ target, mutant, verdict, expected, states, depth, message },
    isAsExpected: verdict === expected && result.mismatches.length === 0,
    properties: Object.entries(properties).map(([name, { kind, verdict: said, depth: after }]) => {
      const { at, says } = source(name) ?? {};
      return {
        name,
        kind,
        verdict: said,
        ...(kind === "witness" && after !== undefined && { after: after - 1 }),
        at,
        says,
      };
    }),
    actions: model.actions.map((action) => ({
      name: action.name,
      environment: action.environment,
      taken: result.actions[action.name] ?? 0,
      conditions: action.conditions.map(({ name }) =>
        conditionOf(name, action.name, result, graph),
      ),
    })),
    notes: strengthRows(result).filter(([title, text]) => text !== "" && title !== "reached"),
    ...(graph && {
      graph: { states: graph.states, ...graphLayout(graph) },
      shapes: shapesOf(model),
    }),
  };
};

/** Whether a condition ever refused a step, and of small instances how often. */
const conditionOf = (
  name: string | undefined,
  action: string,
  { strength, verdict }: Result,
  graph: StateGraph | undefined,
) => {
  const path = name === undefined ? action : `${action}.${name}`;
  const refused = graph === undefined ? undefined : (graph.refused.get(path) ?? 0);
  const isKnown = strength !== undefined && verdict !== "incomplete";
  const neverFalse =
    refused === 0 || (refused === undefined && isKnown && strength.guardsAlwaysTrue.includes(path));
  return { name: name ?? "guard", ...(refused !== undefined && { refused }), neverFalse };
};
