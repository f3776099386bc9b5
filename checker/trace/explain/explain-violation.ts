import { withExplanationListener } from "../../../specs/language/explain.ts";
import type {
  Arguments,
  GuardCondition,
  Model,
  ModelAction,
} from "../../model/definition/model.ts";
import type { Untyped } from "../../model/schema/schema.ts";
import { argumentsToJson, stateToJson } from "../../model/semantics/json.ts";
import { RefinementCheck } from "../../model/semantics/refinement-check.ts";
import { findFailedCondition, listArguments } from "../../model/semantics/step.ts";
import type { PlainState } from "../../model/state/plain-state.ts";
import type { DisabledAction, PropertyKind, Why } from "../../result.ts";
import { type FalseParts, findFalseParts } from "./false-part.ts";
import { createDomainValueEncoder, explainQuantifiers } from "./quantifiers.ts";

const MAX_EXPLANATIONS = 12;

/** The reasons that a predicate gives by `explain`, in the order given, each once. */
export const collectExplanations = (predicate: () => unknown): readonly string[] => {
  const texts = new Set<string>();
  try {
    // Finding a reason may call predicates that give reasons of their own: those are of no interest.
    withExplanationListener(
      (reason) =>
        void texts.add(withExplanationListener(undefined, () => evaluateExplanation(reason))),
      predicate,
    );
  } catch {
    // What was said before it failed is still worth telling.
  }
  return [...texts].slice(0, MAX_EXPLANATIONS);
};

const evaluateExplanation = (reason: () => string): string => {
  try {
    return String(reason());
  } catch (error) {
    return `explain threw ${error instanceof Error ? `${error.name}: ${error.message}` : String(error)}`;
  }
};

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

/** Why nothing of the protocol can happen: what refuses each of its actions. That the environment could go on is worth a word. */
export const explainDeadlock = (model: Model, state: PlainState): Why => {
  const environment: {
    readonly action: ModelAction;
    readonly args: ReturnType<typeof argumentsToJson>;
  }[] = [];
  const refused = model.actions.flatMap((action) => {
    const by = new Map<GuardCondition, number>();
    const choices = listArguments(model, action, state);
    for (const args of choices) {
      const condition = findFailedCondition(model, action, state, args);
      if (condition === undefined)
        environment.push({ action, args: argumentsToJson(action, args) });
      else by.set(condition, (by.get(condition) ?? 0) + 1);
    }
    if (action.environment) return [];
    return choices.length === 0
      ? [{ action: action.name, choices: 0 }]
      : [...by].map((one) => describeFailedGuard(action, ...one));
  });
  return {
    because: [],
    ...(environment.length === 0
      ? {}
      : { environment: environment.map(({ action, args }) => ({ action: action.name, args })) }),
    refused,
  };
};

const describeFailedGuard = (
  { name }: ModelAction,
  condition: GuardCondition,
  choices: number,
): DisabledAction => ({
  action: name,
  ...(condition.name === undefined ? {} : { condition: condition.name }),
  text: String(condition.holds),
  choices,
});
