// One step on a plain state: whether an action is enabled, and the state after it.

import { Immer } from "immer";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { requireSync } from "../../../specs/language/synchronous.ts";
import { callSpec, tryPredicate } from "../call-spec.ts";
import { checkArgumentIdentity, hasReplacedArguments } from "../definition/identity-check.ts";
import {
  type Arguments,
  type GuardCondition,
  getParameterSchema,
  type Model,
  type ModelAction,
  type ParameterSource,
} from "../definition/model.ts";
import { indexInDomain } from "../schema/domain-index.ts";
import { formatSchema, formatUnknown, formatValue } from "../schema/format.ts";
import { memoizeByObject } from "../schema/memoize.ts";
import type { Untyped } from "../schema/schema.ts";
import { getVariableSchemas, type Variables } from "../schema/variables.ts";
import type { PlainState } from "../state/plain-state.ts";
import { getStateKey } from "../state/state-key.ts";
import { DraftGuard, DraftPath } from "./draft.ts";
import { validateNextState } from "./next-state.ts";

/** A step as errors name it: `raft.timeout(i=server1)`. */
export const formatStep = (
  { spec }: Model,
  { name, parameters }: ModelAction,
  args: Arguments,
): string =>
  `${spec.name}.${name}(${parameters.map((parameter) => `${parameter.name}=${formatValue(getParameterSchema(parameter.source), args[parameter.name])}`).join(", ")})`;

// One of our own: whoever sets immer's global options does not change what a step means.
const { produce } = new Immer({ autoFreeze: true });

/** The first condition of the action's guard that does not hold, or undefined when it is enabled. */
export const findFailedCondition = (
  model: Model,
  action: ModelAction,
  state: PlainState,
  args: Arguments,
): GuardCondition | undefined => {
  for (const condition of action.conditions)
    if (!evaluateCondition(model, action, condition, state, args)) return condition;
  return undefined;
};

export const enabled = (
  model: Model,
  action: ModelAction,
  state: PlainState,
  args: Arguments,
): boolean => findFailedCondition(model, action, state, args) === undefined;

const evaluateCondition = (
  model: Model,
  action: ModelAction,
  condition: GuardCondition,
  state: PlainState,
  args: Arguments,
): boolean => {
  const seen = action.upon === undefined ? state : state[action.upon];
  const place = () =>
    `${formatStep(model, action, args)}${condition.name === undefined ? "" : `, condition ${condition.name}`}`;
  const answer: unknown = callSpec(place, "guard", () => condition.holds(seen, args), [state]);
  if (answer === true || answer === false) return answer;
  throw new SpecError(
    `${place()}: expected the guard to return true or false, got ${formatUnknown(answer)}.`,
  );
};

/** The state after the action, canonical and frozen; parts that it does not touch are the same objects. */
export const applyAction = (
  model: Model,
  action: ModelAction,
  state: PlainState,
  args: Arguments,
): PlainState => {
  const place = () => formatStep(model, action, args);
  const run = () => {
    const next = runEffect(model, action, state, args);
    if (hasReplacedArguments(action))
      checkArgumentIdentity(action, args, (probe) =>
        tryPredicate(() => getStateKey(model.variables, runEffect(model, action, state, probe))),
      );
    return next;
  };
  return callSpec(place, "effect", run);
};

const runEffect = (
  model: Model,
  action: ModelAction,
  state: PlainState,
  args: Arguments,
): PlainState => {
  let returned: unknown;
  const editing = new DraftGuard();
  const after = produce(state, (draft: Untyped) => {
    const seen = editing.wrap(draft, getRootPath(model.variables));
    returned = action.effect(action.upon === undefined ? seen : seen[action.upon], args);
  });
  if (returned !== undefined) rejectEffectResult(returned);
  const conformed = validateNextState(model.variables, state, after);
  editing.rejectReplacement();
  return conformed;
};

const getRootPath = memoizeByObject(
  (variables: Variables) =>
    new DraftPath({ kind: "record", fields: getVariableSchemas(variables) }),
);

const rejectEffectResult = (returned: unknown): never => {
  if (typeof (returned as Untyped)?.then !== "function") {
    throw new SpecError(
      `expected the effect to return nothing, got ${formatUnknown(returned)}. It edits the draft: (s) => { s.count = 1; }.`,
    );
  }
  (returned as Promise<unknown>).then(undefined, () => {});
  throw new SpecError("the effect is asynchronous. A step is atomic: remove async and await.");
};

const NO_ARGUMENTS: readonly Arguments[] = [Object.freeze({})];
// Those of an action whose parameters range over domains alone are the same in every state.
const constantArguments = new WeakMap<ModelAction, readonly Arguments[]>();

/** The arguments that an action can be given in a state, before any guard is asked, in declared order. */
export const listArguments = (
  model: Model,
  action: ModelAction,
  state: PlainState,
): readonly Arguments[] => {
  const known = constantArguments.get(action);
  if (known) return known;
  let rows = NO_ARGUMENTS;
  for (const { name, source } of action.parameters) {
    const place = () => `${model.spec.name}.${action.name}: parameter ${name}`;
    rows = rows.flatMap((row) =>
      listParameterValues(source, state, row, place).map((value) =>
        Object.freeze({ ...row, [name]: value }),
      ),
    );
  }
  if (action.parameters.every(({ source }) => source.kind === "domain"))
    constantArguments.set(action, rows);
  return rows;
};

const listParameterValues = (
  source: ParameterSource,
  state: PlainState,
  row: Arguments,
  place: () => string,
): readonly unknown[] => {
  switch (source.kind) {
    case "domain":
      return source.values;
    case "drawn":
      return (state as Untyped)[source.variable].receivable(source.tag);
    case "from":
      return listStateDependentValues(source, state, row, place);
  }
};

/** Those of the domain that the state offers: in the domain's order, each once. */
const listStateDependentValues = (
  { of, from }: ParameterSource & { kind: "from" },
  state: PlainState,
  row: Arguments,
  place: () => string,
): readonly unknown[] => {
  const positions = callSpec(
    place,
    "guard",
    () => {
      const found = new Set<number>();
      for (const value of requireSync(from(state, row), "from")) {
        const position = indexInDomain(of, value);
        if (position < 0)
          throw new SpecError(
            `its function of the state gave ${formatUnknown(value)}, outside ${formatSchema(of)}. Give values of the domain alone.`,
          );
        found.add(position);
      }
      return [...found];
    },
    [state],
  );
  return positions.sort((a, b) => a - b).map((position) => of.values[position]);
};
