// Nothing that the protocol does may depend on its history: with that of another state it must do the same.
// recall/checked-actions.ts decides that for every step. This sample also tries histories with which an action is never taken.
import type { Arguments, Model, ModelAction } from "../../../model/definition/model.ts";
import type { Schema, Untyped } from "../../../model/schema/schema.ts";
import { applyAction, enabled, formatStep, listArguments } from "../../../model/semantics/step.ts";
import type { PlainState } from "../../../model/state/plain-state.ts";
import { createPlainMap, createPlainRecord } from "../../../model/state/plain-state.ts";
import { getStateKey } from "../../../model/state/state-key.ts";
import { createGhostError } from "../memo/checked-actions.ts";

/** A step of a state as it is: the state after it, and undefined where its action is disabled. */
export interface AttemptedStep {
  readonly action: ModelAction;
  readonly args: Arguments;
  readonly after: PlainState | undefined;
}

const hasGhosts = (schema: Schema): boolean => {
  if (schema.kind === "map") return hasGhosts(schema.values);
  return (
    schema.kind === "ghost" ||
    (schema.kind === "record" && Object.values(schema.fields).some(hasGhosts))
  );
};

/** The value with the ghosts of another. */
const replaceGhosts = (schema: Schema, value: Untyped, other: Untyped): Untyped => {
  if (schema.kind === "ghost") return other;
  if (!hasGhosts(schema)) return value;
  if (schema.kind === "record") {
    const fields = Object.entries(schema.fields);
    return createPlainRecord(
      Object.fromEntries(
        fields.map(([name, of]) => [name, replaceGhosts(of, value[name], other[name])]),
      ),
    );
  }
  if (schema.kind !== "map") return value;
  const { keys, values } = schema;
  return createPlainMap(
    keys,
    keys.values.map((key: Untyped) => replaceGhosts(values, value[key], other[key])),
  );
};

/** So many states are kept for their histories. */
const MAX_RETAINED_STATES = 256;
/** Every state is asked about until so many steps were tried, and then one in so many. */
const FULLY_CHECKED_STEPS = 2_000;
const SAMPLE_INTERVAL = 8;

/** Takes the steps of each state given to it once more, with the history of one that was given earlier. */
export class GhostCheck {
  readonly #model: Model;
  readonly #whole: Schema;
  readonly #kept: PlainState[] = [];
  #asked = 0;
  #steps = 0;

  constructor(model: Model) {
    this.#model = model;
    this.#whole = {
      kind: "record",
      fields: Object.fromEntries(model.variables.map(({ name, schema }) => [name, schema])),
    };
  }

  static create(model: Model): GhostCheck | undefined {
    return model.variables.some(({ schema }) => hasGhosts(schema))
      ? new GhostCheck(model)
      : undefined;
  }

  /** Throws a SpecError that names the action. All that was tried from the state is given, in order. */
  check(state: PlainState, tried: readonly AttemptedStep[]): void {
    const other = this.#another(state);
    if (this.#steps > FULLY_CHECKED_STEPS && this.#asked % SAMPLE_INTERVAL !== 0) return;
    this.#steps += tried.length;
    const haunted = replaceGhosts(this.#whole, state, other) as PlainState;
    if (this.#keyOf(haunted) === this.#keyOf(state)) return;
    for (const action of this.#model.actions) {
      const steps = tried.filter((step) => step.action === action);
      const again = this.#triedAgain(action, haunted);
      if (again === undefined) continue;
      if (again.length !== steps.length)
        this.#depends(`${this.#model.spec.name}.${action.name}: what it can be given`);
      for (const [i, { args, after }] of steps.entries())
        this.#compare(action, args, after, again[i]);
    }
  }

  /** Any of the states so far, this one included from now on; which does not depend on chance. */
  #another(state: PlainState): PlainState {
    const kept = this.#kept;
    const other = kept.length > 0 ? kept[(this.#asked * 7_919) % kept.length] : state;
    kept[this.#asked++ % MAX_RETAINED_STATES] = state;
    return other;
  }

  /** Undefined when a recipe ends in an error: no run leads to this state, and it need not bear it. */
  #triedAgain(action: ModelAction, state: PlainState): readonly AttemptedStep[] | undefined {
    try {
      return listArguments(this.#model, action, state).map((args) => ({
        action,
        args,
        after: enabled(this.#model, action, state, args)
          ? applyAction(this.#model, action, state, args)
          : undefined,
      }));
    } catch {
      return undefined;
    }
  }

  #compare(
    action: ModelAction,
    args: Arguments,
    after: PlainState | undefined,
    again: AttemptedStep,
  ): void {
    const step = formatStep(this.#model, action, args);
    if (again.args !== args && formatStep(this.#model, action, again.args) !== step)
      this.#depends(`${step}: what it can be given`);
    if ((after === undefined) !== (again.after === undefined))
      this.#depends(`${step}: whether it is enabled`);
    if (after === undefined || again.after === undefined) return;
    const back = replaceGhosts(this.#whole, again.after, after) as PlainState;
    if (this.#keyOf(back) !== this.#keyOf(after)) this.#depends(`${step}: what it does`);
  }

  #keyOf(state: PlainState): string {
    return getStateKey(this.#model.variables, state);
  }

  #depends(what: string): never {
    throw createGhostError(what);
  }
}
