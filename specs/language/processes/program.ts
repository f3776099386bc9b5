// Sequential processes. `program` compiles them to an ordinary spec: each process becomes a variable that holds its position and
// its locals, and each step becomes an action that is enabled at that position.
//
// process.ts compiles one process, process-context.ts builds the `me` that steps are given, and process-types.ts has the
// TypeScript types. process-metadata.ts has the marks that mutants and reports read. part.ts is the interface of the ready-made
// parts: database.ts, queue.ts, lease.ts and timers.ts. part-actions.ts and part-holders.ts connect them to the processes, and
// program-checks.ts lists the mistakes that the checker looks for in every program.
import type { MutableSteps } from "../mutant.ts";
import type { Parts } from "../part.ts";
import { markGeneratedFairness, PROGRAM_CHECKS, PROGRAM_PARTS } from "../process-metadata.ts";
import { mayNeverHappen } from "../role.ts";
import { type Spec, spec } from "../spec.ts";
import { SpecError } from "../spec-error.ts";
import { requireSync } from "../synchronous.ts";
import { record } from "../types/state.ts";
import type { Fields } from "../types/type.ts";
import { compilePartActions } from "./part-actions.ts";
import { listRivalKinds, trackHolders } from "./part-holders.ts";
import { type CompiledProcess, compileProcess, isRecord, mapValues, nameActions, validateProcess } from "./process.ts";
import type { Untyped } from "./process-context.ts";
import type {
  OrdinaryActions,
  PendingProcesses,
  Process,
  ProgramActions,
  ProgramDefinition,
  ProgramProperties,
  ProgramState,
  StepBodies,
} from "./process-types.ts";
import { listProgramChecks } from "./program-checks.ts";

/** `init` may be left out only together with `state`. */
type RequireInit<S> = [keyof S] extends [never] ? unknown : { readonly init: unknown };

/**
 * Declares a spec that has sequential processes. It takes the members of `spec`, and also `processes` and `parts`.
 *
 * ```ts
 * processes: (process) => ({
 *   teller: process({
 *     each: Teller,
 *     locals: { seen: Money },
 *     once: {
 *       read: (s, me) => { me.seen = s.balance; },
 *       write: (s, me) => { s.balance = me.seen + 1; },
 *     },
 *   }),
 * }),
 * ```
 */
export const program = <
  // biome-ignore lint/complexity/noBannedTypes: in this public type, `{}` means that there are no variables.
  S extends Fields = {},
  R extends Record<string, Process> = Record<string, Process>,
  Q = unknown,
  // biome-ignore lint/complexity/noBannedTypes: in this public type, `{}` means that there are no parts.
  P extends Parts = {},
  // biome-ignore lint/complexity/noBannedTypes: in this public type, `{}` means that there are no actions.
  A = {},
  const I extends string = never,
  const T extends string = never,
  const W extends string = never,
  const F extends string = never,
  const L extends string = never,
  // The processes as `actions` see them. The compiler settles on these at the first action, which may stand above them.
  // biome-ignore lint/complexity/noBannedTypes: in this public type, `{}` means that there are no processes yet.
  Earlier extends Record<string, Process> = {},
>(
  definition: ProgramDefinition<S, P, R, Q> &
    RequireInit<S> &
    OrdinaryActions<S, P, Earlier, A> &
    ProgramProperties<NoInfer<ProgramState<S, P, R>>, A, ProgramActions<P, R>, I, T, W, F, L, NoInfer<PendingProcesses<R>>>,
): Spec<ProgramState<S, P, R>, A & ProgramActions<P, R>, I | T | W | F | L> & MutableSteps<StepBodies<R>> =>
  spec(compileProgram(definition) as never) as never;

const compileProgram = (definition: Untyped): Untyped => {
  const {
    state = {},
    init = {},
    parts: declaredParts = {},
    processes,
    actions = {},
    fairness = {},
    terminal,
    ...others
  } = definition;
  const { name } = others;
  if (others.running !== undefined)
    throw new SpecError(
      `${name}.running: only spec() takes running. A process of a program fails with crashes: true, and then restarts. For one that stays down, keep that in the state, and test it in the guards of its steps.`,
    );
  for (const [member, value] of Object.entries({ state, init, parts: declaredParts, actions, fairness })) {
    if (!isRecord(value)) throw new SpecError(`${name}.${member}: expected an object with named entries: { name: ... }.`);
  }
  if (terminal !== undefined && typeof terminal !== "function")
    throw new SpecError(`${name}.terminal: expected a function of the state.`);
  validateParts(name, declaredParts);
  const declared = declareProcesses(name, processes);
  const kinds = Object.entries(declared).map(([kind, { each }]) => ({ name: kind, each }));
  const parts = mapValues(declaredParts, (part, key) => trackHolders(key, part, listRivalKinds(part, kinds)));
  const compiled = mapValues(declared, (process, kind) =>
    compileProcess(`${name}.${kind}`, kind, process, parts, nameActions(declared, kind)),
  );
  const all = Object.values(compiled);
  const steps = merge(
    name,
    "steps or actions",
    all.flatMap((process) => process.actions),
  );
  const partActions = compilePartActions(parts, { variables: state, processes: all.map(({ scope }) => scope), steps });
  // A fault need not happen, so nobody waits for a process that has no other steps.
  const working = all.filter((process) => process.actions.flatMap(Object.values).some(({ role }) => role !== "fault"));
  const isDone = (s: Untyped) => working.length > 0 && working.every((process) => process.isDone(s));
  return {
    ...others,
    [PROGRAM_CHECKS]: listProgramChecks(parts, all),
    [PROGRAM_PARTS]: parts,
    state: merge(name, "variables, parts or processes", [
      state,
      mapValues(parts, ({ fields }) => ({ ...record(fields), role: "part" })),
      mapValues(compiled, ({ type }) => type),
    ]),
    init: extendInit(
      state,
      init,
      mapValues({ ...parts, ...compiled }, (one) => one.init),
    ),
    actions: merge(name, "steps or actions", [actions, steps, partActions]),
    fairness: { ...generateFairness(partActions, all, others.assumeProgress), ...fairness },
    // The check that a program can finish must know whether its author said where it ends.
    terminal: Object.assign((s: Untyped) => isDone(s) || (terminal === undefined ? false : terminal(s)), {
      isGenerated: terminal === undefined,
    }),
  };
};

const generateFairness = (partActions: Untyped, processes: readonly CompiledProcess[], assumesProgress: unknown): Untyped => {
  const generated: Untyped = {};
  for (const [name, { environment, role, params }] of Object.entries(partActions)) {
    if (!environment && !mayNeverHappen(role)) generated[name] = markGeneratedFairness({ weak: Object.keys(params) });
  }
  for (const [name, entry] of processes.flatMap(({ fairness }) => Object.entries(fairness))) {
    if (entry !== undefined) generated[name] = markGeneratedFairness(entry);
    // `fair: false` needs an entry only to override the derived one.
    else if (assumesProgress) generated[name] = undefined;
  }
  return generated;
};

const declareProcesses = (name: string, processes: unknown): Untyped => {
  const declared =
    typeof processes === "function"
      ? requireSync(
          processes((process: unknown) => process),
          "processes",
        )
      : undefined;
  if (!isRecord(declared) || Object.keys(declared).length === 0)
    throw new SpecError(`${name}.processes: expected at least one process: (process) => ({ worker: process({ ... }) }).`);
  for (const [kind, process] of Object.entries(declared)) validateProcess(`${name}.${kind}`, process);
  return declared;
};

const validateParts = (name: string, parts: Untyped): void => {
  for (const [key, part] of Object.entries(parts)) {
    if (typeof part?.open !== "function")
      throw new SpecError(`${name}.parts.${key}: expected a part, such as database({ ... }) or lease({ ... }).`);
    if (key === "id" || key === "goto") throw new SpecError(`${name}.parts: a part cannot be called "${key}". Rename it.`);
  }
};

/** Adds the initial values of parts and processes to one initial state, or to each of several. */
const extendInit = (state: Fields, init: Untyped, generated: Untyped): Untyped => {
  const isChoice = typeof init.state === "function" && "params" in init && !Object.hasOwn(state, "params");
  return isChoice ? { ...init, state: (args: Untyped) => ({ ...init.state(args), ...generated }) } : { ...init, ...generated };
};

/** Merges objects whose keys must differ. */
const merge = (name: string, what: string, objects: readonly Untyped[]): Untyped => {
  const merged: Untyped = {};
  for (const [key, value] of objects.flatMap(Object.entries)) {
    if (Object.hasOwn(merged, key)) throw new SpecError(`${name}: two ${what} are called "${key}". Rename one of them.`);
    merged[key] = value;
  }
  return merged;
};
