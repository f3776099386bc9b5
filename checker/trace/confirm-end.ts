import { SpecError } from "../../specs/language/spec-error.ts";
import type { Model } from "../model/definition/model.ts";
import type { PropertyEvaluator } from "../model/semantics/judge.ts";
import type { PlainState } from "../model/semantics/plain.ts";
import { applyAction, argumentsOf, enabled } from "../model/semantics/step.ts";
import type { Trace } from "../result.ts";
import { confirmLasso } from "./confirm-lasso.ts";
import { ReplayMismatch } from "./replay-steps.ts";
import type { SpecRun } from "./retrace.ts";

/** Confirms that a run ends as the trace says: in a violation, in a deadlock, or where the spec is wrong. Gives the error, if it is one. */
export const confirmEnd = (
  model: Model,
  judge: PropertyEvaluator,
  run: SpecRun,
  trace: Trace,
): string | undefined => {
  const last = trace.steps.length - 1;
  const state = run.steps.at(-1)?.after ?? run.initial;
  if (trace.kind === "deadlock" || trace.kind === "witness")
    requireWithinBounds(judge, state, last);
  // A run that was only to be shown ends anywhere.
  if (trace.verdict === "incomplete" && trace.kind === undefined) return undefined;
  if (trace.why?.error !== undefined) {
    const error = findSpecError(model, judge, run, state);
    if (error === undefined) throw new ReplayMismatch("nothing goes wrong there any more.", last);
    return error;
  }
  if (trace.kind === "liveness" || (trace.kind === "refinement" && trace.loop !== undefined)) {
    confirmLasso(model, run, trace);
  } else if (!endsAsClaimed(model, judge, run, trace)) {
    throw new ReplayMismatch(
      trace.kind === "deadlock"
        ? "it is no deadlock: the protocol can go on."
        : `${trace.property} is as it should be there.`,
      last,
    );
  }
  return undefined;
};

/** What lies beyond a bound is held against invariants and step properties alone. */
const requireWithinBounds = (judge: PropertyEvaluator, state: PlainState, last: number): void => {
  const outside = judge.findFailedWithin(state);
  if (outside !== undefined)
    throw new ReplayMismatch(`the state is outside ${outside}, where nothing is explored.`, last);
};

/** Whether the last state or step of a run is what a trace of this kind ends with. */
export const endsAsClaimed = (
  model: Model,
  judge: PropertyEvaluator,
  { initial, steps }: SpecRun,
  { kind, property }: Pick<Trace, "kind" | "property">,
): boolean => {
  const last = steps.at(-1);
  const state = last?.after ?? initial;
  const names = (violated: readonly { readonly property: string }[]) =>
    violated.some((one) => one.property === property);
  switch (kind) {
    case "invariant":
      return names(judge.checkInvariants(state));
    case "step":
      return (
        last !== undefined &&
        names(judge.checkStep(last.before, last.after, { name: last.action.name, args: last.args }))
      );
    case "refinement":
      return last
        ? names(
            judge.checkStep(last.before, last.after, { name: last.action.name, args: last.args }),
          )
        : names(judge.checkInitialState(state));
    case "witness":
      return judge.findWitnesses(state).some((name) => name === property);
    case "deadlock":
      return !canAct(model, state) && !judge.isTerminal(state);
    default:
      throw new ReplayMismatch(`a trace of the kind ${String(kind)} cannot be replayed.`);
  }
};

const canAct = (model: Model, state: PlainState): boolean =>
  model.actions.some(
    (action) =>
      !action.environment &&
      argumentsOf(model, action, state).some((args) => enabled(model, action, state, args)),
  );

/** Why the state cannot be judged or expanded; undefined when it can. */
const findSpecError = (
  model: Model,
  judge: PropertyEvaluator,
  run: SpecRun,
  state: PlainState,
): string | undefined => {
  try {
    judge.checkInvariants(state);
    if (run.steps.length === 0) judge.checkInitialState(state);
    if (judge.findFailedWithin(state) !== undefined) return undefined;
    judge.findWitnesses(state);
    for (const action of model.actions) {
      for (const args of argumentsOf(model, action, state)) {
        if (enabled(model, action, state, args))
          evaluateStep(judge, state, applyAction(model, action, state, args), {
            name: action.name,
            args,
          });
      }
    }
    judge.isTerminal(state);
    return undefined;
  } catch (error) {
    if (error instanceof SpecError) return error.message;
    throw error;
  }
};

const evaluateStep = (
  judge: PropertyEvaluator,
  before: PlainState,
  after: PlainState,
  step: Parameters<PropertyEvaluator["checkStep"]>[2],
): void => {
  judge.findFailedAllow(before, after, step);
  judge.checkStep(before, after, step);
  judge.checkInvariants(after);
  judge.findFailedWithin(after);
};
