// Finds what a run has left half done. Every step of such a run may be allowed: a transfer that
// debits one account and stops is a prefix of a correct one.
import {
  AT,
  DONE,
  findStepAction,
  getProcessAction,
  getRole,
  SELF,
} from "../../specs/language/process-metadata.ts";
import { evaluatePredicate } from "../model/call-spec.ts";
import type { Model, ModelAction } from "../model/definition/model.ts";
import { formatScalar } from "../model/schema/format.ts";
import { memoizeByObject } from "../model/schema/memoize.ts";
import type { RecordSchema, ScalarSchema, Untyped } from "../model/schema/schema.ts";
import { isActionEnabled, listArguments } from "../model/semantics/step.ts";
import type { PlainState } from "../model/state/plain-state.ts";
import type { NamedStep } from "./divergence.ts";
import { hasFewArguments } from "./explain-divergence.ts";
import type { HintSet } from "./hints.ts";
import { toNamedStep } from "./observation-json.ts";
import type { Tracker } from "./tracker.ts";

/** The work that the spec would still do at the end of a run. */
export interface Unfinished {
  /** Some of the steps that the spec allows next. It is empty if only the environment can act. */
  readonly next: readonly NamedStep[];
  /** For a program: the processes that have begun and not ended. Their steps are in `next`. */
  readonly processes?: readonly string[];
}

const MAX_NEXT_STEPS = 6;

/** One process of a program. */
interface Process {
  readonly name: string;
  readonly variable: string;
  /** Its id, if the program has several of its kind. */
  readonly self: unknown;
  readonly positions: readonly unknown[];
}

const listProcesses = memoizeByObject(({ variables }: Model): readonly Process[] =>
  variables.flatMap(({ name: variable, schema }) => {
    const frame = schema.kind === "map" ? schema.values : schema;
    if (getRole(frame) !== "process") return [];
    const { values: positions } = (frame as RecordSchema).fields[AT] as ScalarSchema;
    if (schema.kind !== "map") return [{ name: variable, variable, self: undefined, positions }];
    return schema.keys.values.map((self) => {
      return { name: `${variable}[${formatScalar(schema.keys, self)}]`, variable, self, positions };
    });
  }),
);

/**
 * The processes that have taken a step since they last crashed. The state does not show this for
 * one that has gone back to its first step to try again.
 */
export class BegunProcesses {
  #keys: Set<string> | undefined;

  note({ spec }: Model, { alternatives }: HintSet): void {
    if (alternatives.length !== 1) return;
    for (const { action, allArgs } of alternatives[0]) {
      const { process, step } = getProcessAction(spec.actions[action.name]) ?? {};
      if (process === undefined || allArgs === undefined) continue;
      const key = `${process} ${String(allArgs[SELF])}`;
      if (step) (this.#keys ??= new Set()).add(key);
      else this.#keys?.delete(key);
    }
  }

  has({ variable, self }: Process): boolean {
    return this.#keys?.has(`${variable} ${String(self)}`) ?? false;
  }
}

/** Returns undefined if the run is finished in any of the states that the spec may be in. */
export const findUnfinished = (
  tracker: Tracker,
  getStates: () => readonly PlainState[],
  begun: BegunProcesses,
): Unfinished | undefined => {
  const { model } = tracker;
  const { name, finished, terminal } = model.spec;
  const isProgram = finished === undefined && listProcesses(model).length > 0;
  const isFinished = finished ?? terminal;
  if (isFinished === undefined) return undefined;
  const states = getStates().flatMap((state) => tracker.listHiddenSuccessors(state));
  const location = `${name}: ${finished ? "finished" : "terminal"}`;
  if (states.some((state) => evaluatePredicate(location, () => isFinished(state), [state])))
    return undefined;
  if (!isProgram)
    return states.length === 0 ? undefined : { next: listNextSteps(model, states[0]) };
  const found = states.map((state) => findStoppedProcesses(model, state, begun));
  return found.includes(undefined) ? undefined : found[0];
};

const listEnabledSteps = (model: Model, action: ModelAction, state: PlainState) =>
  hasFewArguments(action)
    ? listArguments(model, action, state).filter((args) =>
        isActionEnabled(model, action, state, args),
      )
    : [];

const listNextSteps = (model: Model, state: PlainState): NamedStep[] =>
  model.actions
    .filter(({ environment }) => !environment)
    .flatMap((action) => {
      const repeats = model.spec.repeatable?.[action.name];
      return listEnabledSteps(model, action, state)
        .filter((args) => !repeats?.(state, args))
        .slice(0, MAX_NEXT_STEPS)
        .map((args) => toNamedStep(action, args));
    })
    .slice(0, MAX_NEXT_STEPS);

/** A process that waits at a guard of the program is not at fault, so it is left out. */
const findStoppedProcesses = (
  model: Model,
  state: Untyped,
  begun: BegunProcesses,
): Unfinished | undefined => {
  const stopped = listProcesses(model).flatMap((process) => {
    const { name, variable, self, positions } = process;
    const at = (self === undefined ? state[variable] : state[variable][self as string])[AT];
    // A loop is back at its first step after every iteration.
    const isIdle = at === positions[0] && !(positions.includes(DONE) && begun.has(process));
    const next = isIdle ? undefined : findStepAction(model.spec.actions, variable, at);
    const action = model.actions.find((each) => each.name === next);
    if (action === undefined) return [];
    const args = hasFewArguments(action)
      ? listEnabledSteps(model, action, state).find((each) => each[SELF] === self)
      : { [SELF]: self };
    const parameters = action.parameters.filter((parameter) => parameter.name === SELF);
    return args === undefined ? [] : [{ name, step: toNamedStep({ ...action, parameters }, args) }];
  });
  if (stopped.length === 0) return undefined;
  return { next: stopped.map(({ step }) => step), processes: stopped.map(({ name }) => name) };
};
