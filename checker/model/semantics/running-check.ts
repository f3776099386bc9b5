// Rejects a spec in which `running` would disable a restart.
//
// A step needs its process to be running. So `restart: { by: "n", effect: ... up = true }` would
// never start anything, and every bug that needs a restart would be verified. To find such an
// action, a few runs collect states in which a process is down, and each effect is tried there.
import { isImplicitAction } from "../../../specs/language/process-metadata.ts";
import { isRunningCondition } from "../../../specs/language/running.ts";
import {
  type Actor,
  findActor,
  isDown,
  listProcesses,
} from "../../../specs/language/running-processes.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { ignoreSpecErrors, tryPredicate } from "../call-spec.ts";
import type { Arguments, Model, ModelAction } from "../definition/model.ts";
import type { Untyped } from "../schema/schema.ts";
import { buildState } from "../state/build-state.ts";
import type { PlainState } from "../state/plain-state.ts";
import { tryWithTimeout } from "../timeout.ts";
import { applyAction, isActionEnabled, listArguments } from "./step.ts";

const RUNS = 12;
const MAX_RUN_STEPS = 25;
/** An effect is tried at most this often in one run. */
const MAX_TRIES = 8;
/** The runs end once they have looked at so many choices of arguments. */
const MAX_CHOICES = 50_000;
/** An effect that is tried without its guard may never return. */
const TIMEOUT_MS = 10_000;

/** Generated mutants and proofs check one spec many times, and the runs are costly. */
const checkedSpecs = new WeakSet<object>();

/** @throws SpecError if `running` misses an action, or disables one that would start its process. */
export const validateRunning = (model: Model): void => {
  const { spec } = model;
  if (spec.running === undefined || checkedSpecs.has(spec)) return;
  const all = listProcesses(spec);
  const actors = new Map<ModelAction, Actor>();
  for (const action of model.actions) {
    const declared: Untyped = spec.actions[action.name];
    if (isImplicitAction(declared)) continue;
    const location = `${spec.name}.${action.name}`;
    const actor = findActor(location, declared, all);
    if (actor === undefined) continue;
    if (!action.conditions.some(({ name }) => isRunningCondition(spec, name)))
      throw new SpecError(
        `${location} was added or changed after spec(), so running does not apply to it. Pass the changed definition to spec() again.`,
      );
    if (declared.evenIfDown !== false) actors.set(action, actor);
  }
  tryWithTimeout(() => searchForRestarts(model, actors), TIMEOUT_MS);
  checkedSpecs.add(spec);
};

const searchForRestarts = (model: Model, actors: ReadonlyMap<ModelAction, Actor>): void => {
  const actions = model.actions.filter(hasFewChoices);
  let [choices, seed] = [0, 1];
  // The minimal standard generator of Park and Miller. Its seed is fixed, so errors are too.
  const pick = <T>(items: readonly T[]): T => {
    seed = (seed * 48_271) % 2_147_483_647;
    return items[seed % items.length];
  };
  for (let run = 0; run < RUNS && model.initials.length > 0; run++) {
    const tries = new Map<ModelAction, number>();
    let state = ignoreSpecErrors(() => buildState(model.variables, pick(model.initials), "init"));
    for (let step = 0; step < MAX_RUN_STEPS && state !== undefined; step++) {
      const before = state;
      const enabled = actions.flatMap((action) => {
        const offered = ignoreSpecErrors(() => listArguments(model, action, before)) ?? [];
        choices += offered.length;
        const actor = actors.get(action);
        const stopped = actor ? offered.filter((args) => isStopped(actor, before, args)) : [];
        if (actor && stopped.length > 0 && (tries.get(action) ?? 0) < MAX_TRIES) {
          tries.set(action, (tries.get(action) ?? 0) + 1);
          rejectRestart(model, action, actor, before, pick(stopped));
        }
        const possible = offered.filter((args) =>
          ignoreSpecErrors(() => isActionEnabled(model, action, before, args)),
        );
        return possible.length > 0 ? [{ action, possible }] : [];
      });
      if (choices > MAX_CHOICES) return;
      if (enabled.length === 0) break;
      const { action, possible } = pick(enabled);
      state = ignoreSpecErrors(() => applyAction(model, action, before, pick(possible)));
    }
  }
};

/** An instance that follows long runs of real code has huge domains. */
const hasFewChoices = ({ parameters }: ModelAction): boolean =>
  parameters.reduce(
    (count, { source }) => count * (source.kind === "domain" ? source.values.length : 1),
    1,
  ) <= MAX_CHOICES;

/** The search reports a test that throws, with its location. */
const isStopped = (actor: Actor, state: PlainState, args: Arguments): boolean =>
  tryPredicate(() => isDown(actor, state, actor.getId(args))) === true;

const rejectRestart = (
  model: Model,
  action: ModelAction,
  actor: Actor,
  before: PlainState,
  args: Arguments,
): void => {
  const after = ignoreSpecErrors(() => applyAction(model, action, before, args));
  if (after === undefined || isStopped(actor, after, args)) return;
  const conditions = action.conditions.filter(({ name }) => !isRunningCondition(model.spec, name));
  const isEnabled = ignoreSpecErrors(() =>
    isActionEnabled(model, { ...action, conditions }, before, args),
  );
  // With a status such as oneOf("down", "follower", "leader"), many effects write one that counts
  // as running, so only the guard shows a restart. A flag has no other use, and its guard may
  // hold only later than these runs get.
  if (!isEnabled && !hasSetFlag(actor, before, after, args)) return;
  throw new SpecError(
    [
      `${model.spec.name}.${action.name} would start its process again, but running disables it while that process is down. Add one of these to the action:`,
      'role: "recovery", if it is a restart',
      "evenIfDown: true, if it is a restart that need not ever happen",
      "evenIfDown: false, if only a running process takes it",
    ].join("\n  "),
  );
};

/** Whether the process would still be down without the changes to its fields of two values. */
const hasSetFlag = (
  { processes: { variable, state, isRunning }, getId }: Actor,
  before: Untyped,
  after: Untyped,
  args: Arguments,
): boolean => {
  const type = state[variable].values;
  if (type.kind !== "record") return type.size === 2;
  const [was, is] = [before, after].map((one) => one[variable][getId(args)]);
  const fields = Object.entries<Untyped>(type.fields).map(([field, { size }]) => [
    field,
    size === 2 ? was[field] : is[field],
  ]);
  return tryPredicate(() => isRunning(Object.fromEntries(fields))) === false;
};
