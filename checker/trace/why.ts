import type { Arguments, Model, Untyped } from "../model/definition/model.ts";
import type { PlainState } from "../model/semantics/plain.ts";
import { RefinementCheck } from "../model/semantics/refinement-check.ts";
import { stateToJson } from "../model/semantics/state-json.ts";
import type { PropertyKind, Why } from "../result.ts";
import { explainQuantifiers } from "./because.ts";
import { collectExplanations } from "./explanations.ts";
import { type FalseParts, findFalseParts } from "./parts/parts.ts";
import { createDomainValueEncoder } from "./values-by-title.ts";

/** Where a property is violated: the last state, and of a step the state before it and what was done. */
export interface ViolationSite {
  readonly after: PlainState;
  readonly before?: PlainState;
  readonly step?: { readonly name: string; readonly args: Arguments };
}

/** Why a property is violated there; a deadlock has no other reason than that nothing happens. */
export const explainViolation = (
  model: Model,
  kind: PropertyKind,
  property: string,
  { before, after, step }: ViolationSite,
): Why | undefined => {
  const because = (predicate: () => unknown, parts?: FalseParts): Why => {
    const explanations = collectExplanations(predicate);
    return {
      because: explainQuantifiers(predicate, createDomainValueEncoder(model), parts?.inQuantifier),
      ...(parts?.inProperty === undefined ? {} : { part: parts.inProperty }),
      ...(explanations.length === 0 ? {} : { explanations }),
    };
  };
  switch (kind) {
    case "invariant": {
      const holds: Untyped = findProperty(model.invariants, property).holds;
      // Of an implication the premise held, or it would not be violated.
      const conclusion = holds.conclusion ?? holds;
      return because(() => conclusion(after), findFalseParts(model, conclusion, after));
    }
    case "witness":
      return because(() => findProperty(model.witnesses, property).holds(after));
    case "step":
      return before && step
        ? because(() => findProperty(model.steps, property).holds(before, after, step))
        : undefined;
    case "refinement":
      return explainRefinement(model, property, before, after);
    default:
      return undefined;
  }
};

/** The step as the other spec sees it, which has no such step. */
const explainRefinement = (
  model: Model,
  property: string,
  before: PlainState | undefined,
  after: PlainState,
): Why => {
  const check = new RefinementCheck(model, findProperty(model.refinements, property));
  const seen = (state: PlainState) =>
    stateToJson(check.abstractModel.variables, check.mapState(state));
  const abstract = { of: check.abstractModel.spec.name, after: seen(after) };
  return { because: [], abstract: before ? { ...abstract, before: seen(before) } : abstract };
};

const findProperty = <T extends { readonly name: string }>(
  properties: readonly T[],
  name: string,
): T => {
  const found = properties.find((property) => property.name === name);
  if (!found) throw new Error(`the model has no property ${name}`);
  return found;
};
