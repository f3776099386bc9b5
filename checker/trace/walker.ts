import { suggestion } from "../../specs/language/nearest.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import type { Arguments, Model, ModelAction } from "../model/definition/model.ts";
import { DEADLOCK } from "../model/definition/properties.ts";
import { argumentsToJson } from "../model/semantics/json.ts";
import { PropertyEvaluator, type ViolatedProperty } from "../model/semantics/property-evaluator.ts";
import { buildState } from "../model/state/build-state.ts";
import type { PlainState } from "../model/state/plain-state.ts";
import type { Json, Trace } from "../result.ts";
import {
  type DisabledStep,
  type EnabledStep,
  listSteps,
  type StepOptions,
} from "../search/enabled-steps.ts";
import { buildTraceHeader, toTraceSteps } from "./build-trace.ts";
import { endsAsClaimed } from "./confirm-trace.ts";
import { explainDeadlock, explainViolation } from "./explain/explain-violation.ts";
import type { RunStep, SpecRun } from "./reconstruct-run.ts";

/** Steps through a model by hand. `walk` is the same with the types of a spec. */
export class Walker {
  readonly model: Model;
  readonly initial: PlainState;
  readonly #judge: PropertyEvaluator;
  readonly #taken: RunStep[] = [];
  #choices: StepOptions | undefined;

  constructor(model: Model, initial: number) {
    const { initials, spec } = model;
    if (!Object.hasOwn(initials, initial))
      throw new SpecError(
        `${model.target} has no initial state ${initial}; ${initials.length === 1 ? "there is only 0" : `they are 0 to ${initials.length - 1}`}.`,
      );
    this.model = model;
    this.initial = buildState(model.variables, initials[initial], `${spec.name}: init`);
    this.#judge = new PropertyEvaluator(model);
  }

  get state(): PlainState {
    return this.#taken.at(-1)?.after ?? this.initial;
  }

  get path(): readonly NamedStep[] {
    return this.#taken.map(toNamedStep);
  }

  /** Whether it is right that nothing more happens. */
  get isTerminal(): boolean {
    return this.#judge.isTerminal(this.state);
  }

  /** What is possible, and what is not: found out once for each state. */
  choices(): StepOptions {
    this.#choices ??= listSteps(this.model, this.#judge, this.state);
    return this.#choices;
  }

  /** Those of one action, without asking the others. */
  choicesOf(name: string): StepOptions {
    const actions = this.model.actions.filter((action) => action.name === name);
    return listSteps(this.model, this.#judge, this.state, actions);
  }

  enabled() {
    return this.choices().possible.map(toNamedStep);
  }

  refused() {
    return this.choices().refused.map(({ action, args, ...why }: DisabledStep) => ({
      action: action.name,
      ...(args === undefined ? {} : { args: argumentsToJson(action, args) }),
      ...why,
    }));
  }

  take(name: string, args?: Arguments): this {
    return this.choose(this.#found(name, args));
  }

  /** Takes one of the choices that are possible now. */
  choose({ action, args, after }: EnabledStep): this {
    this.#taken.push({ action, args, before: this.state, after });
    this.#choices = undefined;
    return this;
  }

  back(steps = 1): this {
    const { length } = this.#taken;
    if (!Number.isInteger(steps) || steps < 0 || steps > length)
      throw new SpecError(
        `cannot go back by ${steps}: ${length === 0 ? "no step was taken" : `the path has ${length} steps`}.`,
      );
    this.#taken.length -= steps;
    this.#choices = undefined;
    return this;
  }

  violated(): readonly string[] {
    return [...new Set(this.#broken().map(({ property }) => property))];
  }

  trace(): Trace {
    return {
      ...buildTraceHeader(this.model),
      ...this.#end(),
      steps: toTraceSteps(this.model, this.run),
    };
  }

  get run(): SpecRun {
    return { initial: this.initial, steps: this.#taken };
  }

  #broken(): readonly ViolatedProperty[] {
    const last = this.#taken.at(-1);
    return [
      ...this.#judge.checkInvariants(this.state),
      ...(last === undefined
        ? this.#judge.checkInitialState(this.state)
        : this.#judge.checkStep(last.before, last.after, {
            name: last.action.name,
            args: last.args,
          })),
    ];
  }

  /** What the run goes to show, if it ends in a violation or in a deadlock. */
  #end(): Pick<Trace, "verdict" | "kind" | "property" | "why"> {
    const { model, state } = this;
    const [broken] = this.#broken();
    if (broken !== undefined) {
      const { kind, property } = broken;
      const last = this.#taken.at(-1);
      const step = last && {
        before: last.before,
        step: { name: last.action.name, args: last.args },
      };
      const why = explainViolation(model, kind, property, { after: state, ...step });
      return { verdict: "violated", kind, property, ...(why === undefined ? {} : { why }) };
    }
    const isStuck = model.deadlock && this.#judge.findFailedWithin(state) === undefined;
    if (isStuck && endsAsClaimed(model, this.#judge, this.run, { kind: "deadlock" }))
      return {
        verdict: "deadlocked",
        kind: "deadlock",
        property: DEADLOCK,
        why: explainDeadlock(model, state),
      };
    return { verdict: "incomplete" };
  }

  #found(name: string, args: Arguments | undefined): EnabledStep {
    const { actions, spec } = this.model;
    if (!actions.some((action) => action.name === name))
      throw new SpecError(
        `${spec.name} has no action "${name}"; ${suggestion(
          name,
          actions.map((action) => action.name),
          "actions",
        )}`,
      );
    const { possible: choices, refused } = this.choicesOf(name);
    const found =
      args === undefined ? choices : choices.filter((choice) => hasArguments(choice, args));
    if (found.length === 1 || (found.length > 1 && args !== undefined)) return found[0];
    const asked = `${name}(${args === undefined ? "" : formatArguments(args)})`;
    if (found.length > 1)
      throw new SpecError(
        `${name} is possible with several arguments; choose one of ${formatList(found.map(formatChoice))}.`,
      );
    const why = refused.find(
      (one) => one.args === undefined || args === undefined || hasArguments(one, args),
    );
    if (why !== undefined) throw new SpecError(`${asked} is not possible now: ${why.reason}.`);
    throw new SpecError(
      `${asked} has arguments that cannot be chosen now; possible ${choices.length > 0 ? `are ${formatList(choices.map(formatChoice))}` : "is none"}.`,
    );
  }
}

interface NamedStep {
  readonly action: string;
  readonly args: { readonly [name: string]: Json };
}

/** A step with its arguments by name. */
export const toNamedStep = ({
  action,
  args,
}: {
  readonly action: ModelAction;
  readonly args: Arguments;
}): NamedStep => ({
  action: action.name,
  args: argumentsToJson(action, args),
});

/** Whether these are the arguments, by name or as the values that they are. */
const hasArguments = (
  { action, args = {} }: Pick<DisabledStep, "action" | "args">,
  given: Arguments,
): boolean => {
  const json = argumentsToJson(action, args);
  const names = Object.keys(given);
  return (
    names.length === action.parameters.length &&
    names.every(
      (name) =>
        Object.hasOwn(args, name) &&
        (isSameValue(given[name], json[name]) || isSameValue(given[name], args[name])),
    )
  );
};

const isSameValue = (one: unknown, other: unknown): boolean =>
  one === other || JSON.stringify(one) === JSON.stringify(other);
const formatArguments = (args: Arguments): string => JSON.stringify(args);
const formatChoice = ({ action, args }: EnabledStep): string =>
  formatArguments(argumentsToJson(action, args));

const MAX_LISTED = 8;
const formatList = (texts: readonly string[]): string =>
  texts.length > MAX_LISTED
    ? `${texts.slice(0, MAX_LISTED).join(", ")} and ${texts.length - MAX_LISTED} more`
    : texts.join(", ");
