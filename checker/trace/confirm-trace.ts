import type { Obligation } from "../../specs/language/property.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import type { Arguments, Model, ModelAction } from "../model/definition/model.ts";
import {
  argumentsFromJson,
  argumentsToJson,
  stateFromJson,
  stateToJson,
} from "../model/semantics/json.ts";
import type { PropertyEvaluator } from "../model/semantics/property-evaluator.ts";
import {
  applyAction,
  enabled,
  findFailedCondition,
  formatStep,
  listArguments,
} from "../model/semantics/step.ts";
import { buildState } from "../model/state/build-state.ts";
import type { PlainState } from "../model/state/plain-state.ts";
import { getStateKey } from "../model/state/state-key.ts";
import type { Trace, TraceStep } from "../result.ts";
import { violatesAbstractFairness } from "../search/liveness/abstract-fairness.ts";
import { StepLabels } from "../search/liveness/labels.ts";
import type { RunStep, SpecRun } from "./reconstruct-run.ts";

/** A trace does not show again what it says. */
export class ReplayMismatch extends Error {
  override name = "Differs";
  readonly step: number | undefined;

  constructor(message: string, step?: number) {
    super(step === undefined ? message : `step ${step}: ${message}`);
    this.step = step;
  }
}

/** Takes a trace's steps again, from its JSON alone, and holds each state against the one it records. */
export const replaySteps = (model: Model, judge: PropertyEvaluator, { steps }: Trace): SpecRun => {
  const initial = findInitialState(model, steps[0]);
  const taken: RunStep[] = [];
  for (let i = 1; i < steps.length; i++) {
    const before = taken.at(-1)?.after ?? initial;
    const outside = judge.findFailedWithin(before);
    if (outside !== undefined)
      throw new ReplayMismatch(
        `the state is outside ${outside}, where nothing is explored.`,
        i - 1,
      );
    taken.push(withStepNumber(i, () => replayStep(model, judge, before, steps[i], i)));
  }
  return { initial, steps: taken };
};

/** An error of the spec or of the JSON is told with the step at which it came. */
const withStepNumber = <T>(step: number, run: () => T): T => {
  try {
    return run();
  } catch (error) {
    throw error instanceof ReplayMismatch
      ? error
      : new ReplayMismatch(error instanceof Error ? error.message : String(error), step);
  }
};

const findInitialState = (model: Model, { state }: TraceStep): PlainState =>
  withStepNumber(0, () => {
    const recorded = getStateKey(model.variables, stateFromJson(model.variables, state));
    const initials = model.initials.map((initial) =>
      buildState(model.variables, initial, `${model.spec.name}: init`),
    );
    const found = initials.find((initial) => getStateKey(model.variables, initial) === recorded);
    if (!found) throw new ReplayMismatch("the state is no initial state.", 0);
    return found;
  });

const replayStep = (
  model: Model,
  judge: PropertyEvaluator,
  before: PlainState,
  recorded: TraceStep,
  i: number,
): RunStep => {
  const action = model.actions.find(({ name }) => name === recorded.action);
  if (!action)
    throw new ReplayMismatch(
      `there is no action ${recorded.action}; there are ${model.actions.map(({ name }) => name).join(", ")}.`,
      i,
    );
  const args = findRecordedArguments(model, action, before, recorded, i);
  const refused = findFailedCondition(model, action, before, args);
  if (refused)
    throw new ReplayMismatch(
      `${formatStep(model, action, args)} is not enabled${refused.name === undefined ? "" : `: ${refused.name} does not hold`}.`,
      i,
    );
  const after = applyAction(model, action, before, args);
  const bound = judge.findFailedAllow(before, after, { name: action.name, args });
  if (bound !== undefined)
    throw new ReplayMismatch(`${formatStep(model, action, args)} is cut by ${bound}.`, i);
  compareWithRecorded(model, after, recorded, i);
  return { action, args, before, after };
};

/** The arguments must be among those that the state offers: a message must still be in its network. */
const findRecordedArguments = (
  model: Model,
  action: ModelAction,
  before: PlainState,
  recorded: TraceStep,
  i: number,
): Arguments => {
  const text = (args: Arguments) => JSON.stringify(argumentsToJson(action, args));
  const given = argumentsFromJson(action, recorded.args ?? {});
  const offered = listArguments(model, action, before).find((args) => text(args) === text(given));
  if (!offered)
    throw new ReplayMismatch(
      `${formatStep(model, action, given)} has arguments that the state does not offer.`,
      i,
    );
  return offered;
};

const compareWithRecorded = (
  { variables }: Model,
  after: PlainState,
  { action, state }: TraceStep,
  i: number,
): void => {
  const recorded = stateFromJson(variables, state);
  if (getStateKey(variables, recorded) === getStateKey(variables, after)) return;
  const [found, wanted] = [stateToJson(variables, after), stateToJson(variables, recorded)];
  const { name } =
    variables.find(
      (variable) => JSON.stringify(found[variable.name]) !== JSON.stringify(wanted[variable.name]),
    ) ?? variables[0];
  throw new ReplayMismatch(
    `${action} leads to another state: ${name} is ${JSON.stringify(found[name])}, and was ${JSON.stringify(wanted[name])}.`,
    i,
  );
};

/** Confirms that a run goes round for ever, that it is fair, and that it breaks the property. */
export const confirmLasso = (
  model: Model,
  { initial, steps }: SpecRun,
  { property, loop }: Trace,
): void => {
  const states = [initial, ...steps.map(({ after }) => after)];
  if (loop === undefined || !Object.hasOwn(states, loop))
    throw new ReplayMismatch("the run does not say where it goes back to.");
  const key = (state: PlainState) => getStateKey(model.variables, state);
  if (key(states[loop]) !== key(states[states.length - 1]))
    throw new ReplayMismatch(
      `the run does not come back to the state of step ${loop}.`,
      states.length - 1,
    );
  const unfair = findStarvedActions(model, states.slice(loop), steps.slice(loop));
  if (unfair !== undefined)
    throw new ReplayMismatch(`the run is not fair: ${unfair} is put off for ever.`, loop);
  if (!violatesLiveness(model, property, states, loop))
    throw new ReplayMismatch(`${property} is as it should be.`, states.length - 1);
};

/** Fair actions that such a round never takes, though it could always, or, where fairness is strong, though it sometimes could. */
const findStarvedActions = (
  model: Model,
  round: readonly PlainState[],
  steps: SpecRun["steps"],
): string | undefined => {
  const labels = new StepLabels(model);
  const key = (state: PlainState) => getStateKey(model.variables, state);
  // A step that changes nothing is none of its action.
  const changes = steps.filter(({ before, after }) => key(before) !== key(after));
  const labelled = changes.map(({ action, args }) => labels.intern(action.index, args));
  const labelsAt = round.map((state) => listEnabledLabels(model, labels, state));
  const { kinds, constraintsOf } = labels.fairness();
  const constraintsIn = (some: readonly number[]) =>
    new Set(some.flatMap((label) => constraintsOf[label]));
  const taken = constraintsIn(labelled);
  const enabledAt = labelsAt.map(constraintsIn);
  const unfair = kinds.findIndex(
    (kind, constraint) =>
      !taken.has(constraint) &&
      (kind === "weak"
        ? enabledAt.every((at) => at.has(constraint))
        : enabledAt.some((at) => at.has(constraint))),
  );
  if (unfair < 0) return undefined;
  return labels
    .declarationOf(unfair)
    .actions.map(({ action }) => model.actions[action].name)
    .join(" or ");
};

/** The labels of what can be done in a state and changes it. */
const listEnabledLabels = (model: Model, labels: StepLabels, state: PlainState): number[] => {
  const key = getStateKey(model.variables, state);
  const found = new Set<number>();
  for (const action of model.actions) {
    for (const args of listArguments(model, action, state)) {
      if (!enabled(model, action, state, args)) continue;
      if (getStateKey(model.variables, applyAction(model, action, state, args)) !== key)
        found.add(labels.intern(action.index, args));
    }
  }
  return [...found];
};

const violatesLiveness = (
  model: Model,
  property: string | undefined,
  states: readonly PlainState[],
  loop: number,
): boolean => {
  const refinement = model.fairRefinements.find(({ name }) => name === property);
  if (refinement !== undefined)
    return violatesAbstractFairness(model, refinement, states.slice(loop));
  // Of a property for each value any of them will do.
  return model.liveness.some(
    ({ name, of }) => name === property && violatesObligation(states.map(of), loop),
  );
};

const violatesObligation = (said: readonly Obligation[], loop: number): boolean => {
  const unmet = (from: number) => said.slice(from).every(({ met }) => !met);
  switch (said[0].kind) {
    case "eventually":
      return unmet(0);
    case "leadsTo":
      return (
        said.some(({ raised }, i) => raised && i <= loop && unmet(i)) ||
        (unmet(loop) && said.slice(loop).some(({ raised }) => raised))
      );
    case "infinitelyOften":
      return unmet(loop);
    case "eventuallyAlways":
      return said.slice(loop).some(({ met }) => !met);
  }
};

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
      listArguments(model, action, state).some((args) => enabled(model, action, state, args)),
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
      for (const args of listArguments(model, action, state)) {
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
