// Reports a spec that uses `===` to compare an argument with a listed object that had to be
// replaced (see listed-arguments.ts). The comparison would be false without any warning.
//
// JavaScript cannot intercept `===`. So the function runs once with the original object and once
// with an equal copy; if the results differ, it depends on the object's identity. This file checks
// the functions that only read. Each engine checks effects itself, since they need a draft.
import { withExplanationListener } from "../../../specs/language/explain.ts";
import { withQuantifierListener } from "../../../specs/language/quantify.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { tryPredicate } from "../call-spec.ts";
import type { Untyped } from "../schema/schema.ts";
import type { Arguments, Model, ModelAction, Parameter, StepProperty } from "./model.ts";

/** Whether some listed object of this action was replaced. */
export const hasReplacedArguments = ({ parameters }: ModelAction): boolean =>
  parameters.some(({ source }) => source.kind === "domain" && source.probes !== undefined);

/**
 * Calls `run` with the original objects and with copies of them, if any argument was replaced.
 * @throws SpecError if the two results differ.
 */
export const checkArgumentIdentity = <T>(
  action: ModelAction,
  args: Arguments,
  run: (args: Arguments) => T,
  areSame: (a: T, b: T) => boolean = Object.is,
): void => {
  const probes = action.parameters.flatMap(({ name, source }) => {
    const probe = source.kind === "domain" && source.probes?.get(args[name]);
    return probe ? [{ name, ...probe }] : [];
  });
  if (probes.length === 0) return;
  const runWith = (kind: "original" | "copy"): T =>
    run({ ...args, ...Object.fromEntries(probes.map((probe) => [probe.name, probe[kind]])) });
  if (areSame(runWith("original"), runWith("copy"))) return;
  const names = probes.map(({ name }) => name).join(" or ");
  throw new SpecError(
    `the argument ${names} of ${action.name} is compared by identity with an object from its array. That object was replaced by an equal one, which is listed earlier or belongs to a subsets domain, so === would be false. Compare with equal(a, b).`,
  );
};

/** Adds the check to guards, `from` functions, step properties, `allow` and fairness filters. */
export const addIdentityChecks = (model: Model): Model => {
  if (!model.actions.some(hasReplacedArguments)) return model;
  const actionsByName = new Map(model.actions.map((action) => [action.name, action]));

  const checkStepPredicate = <P extends StepProperty>(predicate: P): P => ({
    ...predicate,
    holds: keepSource(predicate.holds, (before, after, step) => {
      const action = actionsByName.get(step.name);
      if (action !== undefined)
        checkRead(action, step.args, (args) =>
          predicate.holds(before, after, { name: step.name, args }),
        );
      return predicate.holds(before, after, step);
    }),
  });

  return {
    ...model,
    actions: model.actions.map((action) =>
      hasReplacedArguments(action) ? checkAction(action) : action,
    ),
    steps: model.steps.map(checkStepPredicate),
    allow: model.allow.map(checkStepPredicate),
    fairness: model.fairness.map((constraint) => {
      const { where } = constraint;
      if (where === undefined) return constraint;
      return {
        ...constraint,
        where: (action, args) => {
          checkRead(model.actions[action], args, (probe) => where(action, probe));
          return where(action, args);
        },
      };
    }),
  };
};

const checkAction = (action: ModelAction): ModelAction => {
  const checkParameter = (parameter: Parameter): Parameter => {
    const { name, source } = parameter;
    if (source.kind !== "from") return parameter;
    const from = keepSource(source.from, (state, args) => {
      checkRead(action, args, (probe) => JSON.stringify([...source.from(state, probe)]));
      return source.from(state, args);
    });
    return { name, source: { ...source, from } };
  };
  return {
    ...action,
    parameters: action.parameters.map(checkParameter),
    conditions: action.conditions.map(({ name, holds }) => ({
      name,
      holds: keepSource(holds, (state, args) => {
        checkRead(action, args, (probe) => holds(state, probe));
        return holds(state, args);
      }),
    })),
  };
};

/**
 * Checks a function without side effects. The extra calls stay out of a violation's explanation.
 */
const checkRead = (action: ModelAction, args: Arguments, read: (args: Arguments) => unknown) =>
  checkArgumentIdentity(action, args, (probe) =>
    withQuantifierListener(
      () => {},
      () => withExplanationListener(undefined, () => tryPredicate(() => read(probe))),
    ),
  );

const wrappedFunctions = new WeakMap<object, unknown>();

/** Gives a wrapper the source text of the spec's function, which reports and checkpoints use. */
const keepSource = <F extends (...args: Untyped[]) => unknown>(original: F, wrapper: F): F => {
  wrappedFunctions.set(wrapper, original);
  return Object.assign(wrapper, { toString: () => String(original) });
};

/** Returns the spec's own function for one that `addIdentityChecks` may have wrapped. */
export const unwrapIdentityCheck = (holds: unknown): unknown =>
  wrappedFunctions.get(holds as object) ?? holds;
