import type { Model } from "../model/definition/model.ts";
import { buildState } from "../model/semantics/build.ts";
import type { PlainState } from "../model/semantics/plain.ts";
import { argumentsFromJson, argumentsToJson, stateToJson } from "../model/semantics/state-json.ts";
import { applyAction, enabled } from "../model/semantics/step.ts";
import type { Trace, TraceStep } from "../result.ts";
import { buildTrace } from "../trace/trace-of.ts";
import type { EnabledStep } from "./offered-step.ts";

/** A run that is to be shown, taken along through the reference engine step by step: wherever it is ended, what there is can be shown. */
export class TraceRecorder {
  readonly #model: Model;
  readonly #initial: PlainState;
  #state: PlainState;
  readonly #steps: TraceStep[] = [];

  /** From an initial state, by its place among all. */
  constructor(model: Model, initial: number) {
    this.#model = model;
    this.#initial = buildState(
      model.variables,
      model.initials[initial],
      `${model.spec.name}: init`,
    );
    this.#state = this.#initial;
  }

  add({ name, args }: EnabledStep): void {
    const { target, actions, variables } = this.#model;
    const action = actions.find((one) => one.name === name)!;
    const json = argumentsToJson(action, args);
    const given = argumentsFromJson(action, json);
    if (!enabled(this.#model, action, this.#state, given))
      throw new Error(
        `internal error in ${target}: a run takes a step that is not enabled. Please report it with the spec.`,
      );
    this.#state = applyAction(this.#model, action, this.#state, given);
    this.#steps.push({ action: name, args: json, state: stateToJson(variables, this.#state) });
  }

  trace(): Trace {
    const begun = buildTrace(this.#model, [this.#initial], { verdict: "incomplete" });
    return { ...begun, steps: begun.steps.concat(this.#steps) };
  }
}
