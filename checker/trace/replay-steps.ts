import type { Arguments, Model, ModelAction } from "../model/definition/model.ts";
import { buildState } from "../model/semantics/build.ts";
import type { PropertyEvaluator } from "../model/semantics/judge.ts";
import { getStateKey } from "../model/semantics/key-of.ts";
import type { PlainState } from "../model/semantics/plain.ts";
import {
  argumentsFromJson,
  argumentsToJson,
  stateFromJson,
  stateToJson,
} from "../model/semantics/state-json.ts";
import { applyAction, argumentsOf, findFailedCondition } from "../model/semantics/step.ts";
import { formatStep } from "../model/semantics/step-text.ts";
import type { Trace, TraceStep } from "../result.ts";
import type { RunStep, SpecRun } from "./retrace.ts";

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
  const offered = argumentsOf(model, action, before).find((args) => text(args) === text(given));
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
