// Compiles one process to a variable, an action for each step, and their fairness.

import { equal } from "../equal.ts";
import { suggestion } from "../nearest.ts";
import type { Parts } from "../part.ts";
import { AT, type Callbacks, DONE, describeGuard, PROCESS_ACTION, SELF, UNNAMED_GUARD } from "../process-metadata.ts";
import { mayNeverHappen } from "../role.ts";
import { SpecError } from "../spec-error.ts";
import { oneOf, optional } from "../types/domain.ts";
import { mapOf, record } from "../types/state.ts";
import type { AnyType } from "../types/type.ts";
import { rejectUnknownMembers } from "../unknown-members.ts";
import { initialise } from "./fault.ts";
import {
  canBeUnset,
  createClient,
  createContext,
  findClientId,
  getFrame,
  NO_MEMBERS,
  type ProcessScope,
  startsEmpty,
  type Untyped,
} from "./process-context.ts";
import { StepError } from "./step-error.ts";

export interface CompiledProcess {
  readonly scope: ProcessScope;
  /** Whether it runs `once`. */
  readonly ends: boolean;
  readonly type: AnyType;
  readonly init: Untyped;
  /** Each is an object with one member, so that two actions of the same name can be reported. */
  readonly actions: readonly Untyped[];
  /** A step with `fair: false` has an entry that is undefined. */
  readonly fairness: Untyped;
  readonly isDone: (state: Untyped) => boolean;
}

/** A process with its control flow. */
interface Process extends ProcessScope {
  /** The position at the start, after a crash, and after the last step of a loop. */
  readonly first: string;
  /** The values of `at`. Steps with `when: false` are not among them. */
  readonly positions: readonly string[];
  /** The position that `goto` reaches for each name. A step that is left out falls through to the next. */
  readonly targets: Readonly<Record<string, string>>;
  /** The omitted steps at the end. Going to one of them ends the process, or the iteration of its loop. */
  readonly trailing: readonly string[];
}

type Callback = (state: Untyped, args: Untyped) => unknown;

const PROCESS_MEMBERS = ["each", "locals", "init", "loop", "once", "crashes", "fair", "resetAt"];
const STEP_MEMBERS = ["when", "choose", "guard", "effect", "role", "faultWhen", "fair"];
const RESERVED_NAMES = [AT, SELF, "id", "goto"];

export const mapValues = <T>(object: object, map: (value: any, name: string) => T): Record<string, T> =>
  Object.fromEntries(Object.entries(object).map(([name, value]) => [name, map(value, name)]));

export const isRecord = (value: unknown): value is Untyped =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/**
 * Names the actions of one of a program's validated processes. An action has the name of its step, unless another process has
 * a step of that name too: then the step `lock` of the process `api` becomes `apiLock`.
 */
export const nameActions = (processes: Untyped, name: string): Record<string, string> => {
  const getSteps = ({ loop, once }: Untyped): Untyped => loop ?? once;
  const others = Object.keys(processes).filter((other) => other !== name);
  return mapValues(getSteps(processes[name]), (_, label) =>
    others.some((other) => Object.hasOwn(getSteps(processes[other]), label))
      ? `${name}${label.charAt(0).toUpperCase()}${label.slice(1)}`
      : label,
  );
};

/** Compiles a validated process. `location` starts the messages of errors, as in `webhook.handler`. */
export const compileProcess = (
  location: string,
  name: string,
  declared: Untyped,
  parts: Parts,
  actionNames: Record<string, string>,
): CompiledProcess => {
  const { each, locals = {}, init: initial = {}, loop, once, crashes = false, fair } = declared;
  const steps = mapValues(loop ?? once, (step): Untyped => (typeof step === "function" ? { effect: step } : step));
  for (const [label, step] of Object.entries(steps)) validateStep(`${location}.${label}`, label, step, parts);
  validateNames(location, Object.keys(locals), parts);
  const process: Process = {
    name,
    each,
    locals,
    initial,
    parts,
    actionNames,
    resetAt: declared.resetAt ?? {},
    ...planControlFlow(location, steps, once !== undefined),
  };

  const fields = mapValues(locals, (type, local) =>
    createLocalType(`${location}.locals.${local}`, type, Object.hasOwn(initial, local)),
  );
  const frame = { ...record({ [AT]: oneOf(...process.positions), ...fields }), role: "process" };
  const labels = Object.keys(steps);
  const actions = labels.map((label, i) => ({
    [actionNames[label]]: createStepAction(process, label, labels[i + 1], steps[label]),
  }));
  if (crashes !== false) actions.push({ [`${name}Crashes`]: createCrashAction(process, crashes) });
  const fairness = labels.flatMap((label) => {
    const kind = getStepFairness(steps[label], fair);
    return kind === undefined ? [] : [[actionNames[label], kind ? { [kind]: each ? [SELF] : [] } : undefined]];
  });
  return {
    scope: process,
    ends: once !== undefined,
    type: each === undefined ? frame : mapOf(each, frame),
    init: { [AT]: process.first, ...mapValues(locals, (_, local) => getInitialValue(process, local)) },
    actions,
    fairness: Object.fromEntries(fairness),
    isDone: (state) =>
      once !== undefined &&
      (each?.values ?? [undefined]).every((self: unknown) => getFrame(process, state, { [SELF]: self })[AT] === DONE),
  };
};

/** The fairness of a whole process must not force a fault or a request, or make a timeout fire too soon. */
const getStepFairness = ({ fair, role }: Untyped, ofProcess: string | false | undefined): string | false | undefined => {
  if (fair !== undefined || mayNeverHappen(role)) return fair;
  return role === "timeout" && ofProcess ? "weak" : ofProcess;
};

const planControlFlow = (location: string, steps: Record<string, Untyped>, ends: boolean) => {
  const labels = Object.keys(steps);
  const included = labels.filter((label) => steps[label].when !== false);
  if (included.length === 0) throw new SpecError(`${location} has no steps. Give it at least one.`);
  const targets = mapValues(
    steps,
    (_, label) => labels.slice(labels.indexOf(label)).find((later) => included.includes(later)) ?? (ends ? DONE : included[0]),
  );
  const trailing = labels.slice(labels.indexOf(included[included.length - 1]) + 1);
  return ends
    ? { first: included[0], trailing, positions: [...included, DONE], targets: { ...targets, [DONE]: DONE } }
    : { first: included[0], trailing, positions: included, targets };
};

const createLocalType = (location: string, type: AnyType, isInitialized: boolean): AnyType => {
  if (type?.kind === "map")
    throw new SpecError(`${location}: a local cannot be a map. Use a set, a list or a shared variable.`);
  try {
    return isRecord(type) && (isInitialized || !canBeUnset(type)) ? type : optional(type);
  } catch (error) {
    throw error instanceof SpecError ? new SpecError(`${location}: ${error.message}`) : error;
  }
};

const getInitialValue = ({ locals, initial }: Process, local: string): any => {
  if (Object.hasOwn(initial, local)) return initial[local];
  return startsEmpty(locals[local]) ? [] : null;
};

const resetLocal = (process: Process, frame: Untyped, local: string): void => {
  const value = getInitialValue(process, local);
  if (value === null) frame[local] = null;
  else initialise(process.locals[local], frame, local, value);
};

const hasInitialValue = (type: Untyped, value: any, initial: any): boolean => {
  if (initial === null || typeof value !== "object") return value === initial;
  if (type.kind === "set") return [...initial].every((member) => value.has(member)) && value.size <= [...initial].length;
  if (type.kind === "record")
    return Object.entries<Untyped>(type.fields).every(([name, field]) => hasInitialValue(field, value[name], initial[name]));
  return equal(value, initial);
};

/** A jump to the first step clears the other locals. That loses nothing silently, because reading one is then an error. */
const survivesRetry = ({ locals, initial }: Process, local: string): boolean =>
  Object.hasOwn(initial, local) || !canBeUnset(locals[local]);

const getPosition = ({ targets, first }: Process, step: string | undefined): string => targets[step ?? DONE] ?? first;

/** Whether a local keeps its value on a move to a step, or past the last one. */
const isKept = (process: Process, local: string, step: string | undefined): boolean => {
  const { first, trailing, initial, resetAt } = process;
  const position = getPosition(process, step);
  if (Object.hasOwn(resetAt, local) && resetAt[local].includes(position)) return false;
  if (step === undefined || step === DONE || trailing.includes(step)) return Object.hasOwn(initial, local);
  return position !== first || survivesRetry(process, local);
};

/** Moves to a step, or past the last one. Clearing locals keeps stale values from multiplying the states. */
const moveTo = (process: Process, frame: Untyped, step: string | undefined): void => {
  frame[AT] = getPosition(process, step);
  for (const local of Object.keys(process.locals)) if (!isKept(process, local, step)) resetLocal(process, frame, local);
};

/** Reports and automatic mutants read the text of guards and effects, so a wrapper shows the author's function. */
const withSourceOf = (written: unknown, wrapper: Callback): Callback =>
  typeof written === "function" ? Object.assign(wrapper, { toString: () => String(written) }) : wrapper;

const declareActor = ({ each }: Process, choices: Untyped = {}) =>
  each === undefined ? { params: choices } : { params: { [SELF]: each, ...choices }, by: SELF };

const createStepAction = (process: Process, label: string, following: string | undefined, step: Untyped): Untyped => {
  const choices = Object.keys(step.choose ?? {});
  const keeps = (local: string, target: string | undefined) => isKept(process, local, target);
  const compile = (written: Callbacks): Callbacks =>
    ({
      guard: compileGuard(process, label, choices, written),
      effect: compileEffect(process, following, choices, written.effect as Callback | undefined),
      [PROCESS_ACTION]: { process: process.name, step: { label, written, compile, keeps } },
    }) as Callbacks;
  return {
    ...(Object.hasOwn(step, "when") && { when: step.when }),
    ...(step.role !== undefined && { role: step.role }),
    ...(step.faultWhen !== undefined && { faultWhen: step.faultWhen }),
    ...declareActor(process, step.choose),
    ...compile({ guard: step.guard, effect: step.effect }),
  };
};

const compileGuard = (process: Process, label: string, choices: readonly string[], { guard, effect }: Callbacks): Untyped => {
  const conditions = typeof guard === "function" ? { [UNNAMED_GUARD]: guard } : (guard ?? {});
  const isAtStep: Callback = (state, args) => getFrame(process, state, args)[AT] === label;
  const members = { choices };
  const options = { effect };
  return {
    // With a single position the test would be reported as a condition that is never false.
    ...(process.positions.length > 1 && { [AT]: Object.assign(isAtStep, { toString: () => `me.${AT} === "${label}"` }) }),
    ...mapValues(conditions, (holds) =>
      withSourceOf(holds, (state, args) => holds(state, createContext(process, state, args, members, options))),
    ),
  };
};

const compileEffect = (
  process: Process,
  following: string | undefined,
  choices: readonly string[],
  effect: Callback | undefined,
): Callback => {
  const kept = choices.filter((choice) => Object.hasOwn(process.locals, choice));
  const transient = choices.filter((choice) => !kept.includes(choice));
  return withSourceOf(effect, (state, args) => {
    let next = following;
    const goto = (target: string): void => {
      if (!Object.hasOwn(process.targets, target))
        throw new StepError(
          `me.goto: unknown step "${String(target)}" of ${process.name}; ${suggestion(String(target), Object.keys(process.targets), "steps")}`,
        );
      next = target;
    };
    const frame = getFrame(process, state, args);
    for (const choice of kept) {
      const { kind } = process.locals[choice];
      if (kind === "set") frame[choice].assign(args[choice]);
      else frame[choice] = kind === "list" ? [...args[choice]] : args[choice];
    }
    const returned = effect?.(state, createContext(process, state, args, { choices: transient, goto }));
    moveTo(process, frame, next);
    // The checker rejects an effect that returns a value or a promise.
    return returned;
  });
};

const createCrashAction = (process: Process, crashes: true | Callback): Untyped => {
  const { each, locals, parts, first } = process;
  const isAffected = (part: string, self: unknown): boolean =>
    parts[part].onCrash !== undefined && findClientId(process, parts[part], self) !== undefined;
  const holdsInParts = (self: unknown): boolean => Object.keys(parts).some((part) => isAffected(part, self));
  // At the first step a crash matters only if it has an effect, or if the process may hold something in a part or a local.
  const mattersAtStart = crashes !== true || (each?.values ?? [undefined]).some(holdsInParts);
  const surviving = Object.keys(locals).filter((local) => survivesRetry(process, local));
  const canCrash: Callback = (state, args) => {
    const frame = getFrame(process, state, args);
    if (frame[AT] !== first) return frame[AT] !== DONE;
    return (
      mattersAtStart ||
      surviving.some((local) => !hasInitialValue(locals[local], frame[local], getInitialValue(process, local)))
    );
  };
  const isAlwaysPossible = mattersAtStart && !process.positions.includes(DONE);
  return {
    ...declareActor(process),
    environment: true,
    fault: "restarts",
    ...(!isAlwaysPossible && { guard: describeGuard(canCrash, "the process is not done, and has something to lose") }),
    effect: withSourceOf(crashes, (state, args) => {
      const returned = crashes === true ? undefined : crashes(state, createContext(process, state, args, NO_MEMBERS));
      for (const part of Object.keys(parts))
        if (isAffected(part, args[SELF])) parts[part].onCrash?.(state[part], createClient(process, part, args));
      const frame = getFrame(process, state, args);
      frame[AT] = first;
      for (const local of Object.keys(locals)) resetLocal(process, frame, local);
      return returned;
    }),
    [PROCESS_ACTION]: { process: process.name },
  };
};

export const validateProcess = (location: string, declared: Untyped): void => {
  if (!isRecord(declared)) throw new SpecError(`${location}: expected a process: process({ loop: { ... } }).`);
  rejectUnknownMembers(location, declared, PROCESS_MEMBERS);
  const { each, locals, init = {}, loop, once, crashes, fair } = declared;
  if ((loop === undefined) === (once === undefined) || !isRecord(loop ?? once))
    throw new SpecError(`${location}: give it either loop or once, as an object of named steps.`);
  if (Object.hasOwn(declared, "each") && !Array.isArray(each?.values))
    throw new SpecError(`${location}.each: expected a domain, such as ids("worker", 2).`);
  if (locals !== undefined && !isRecord(locals))
    throw new SpecError(`${location}.locals: expected an object of types, such as { seen: range(0, 3) }.`);
  if (!isRecord(init)) throw new SpecError(`${location}.init: expected the initial values of locals, such as { tries: 0 }.`);
  const undeclared = Object.keys(init).find((local) => !Object.hasOwn(locals ?? {}, local));
  if (undeclared !== undefined)
    throw new SpecError(`${location}.init: "${undeclared}" is not a local. Declare its type under locals.`);
  if (!["undefined", "boolean", "function"].includes(typeof crashes))
    throw new SpecError(`${location}.crashes: expected true, false or a function.`);
  validateFairness(location, fair);
  validateResets(`${location}.resetAt`, declared);
};

const validateResets = (location: string, { resetAt = {}, locals = {}, loop, once }: Untyped): void => {
  if (!isRecord(resetAt) || !Object.values(resetAt).every(Array.isArray))
    throw new SpecError(`${location}: expected a list of steps for each local, such as { tries: ["save"] }.`);
  const positions = loop ? Object.keys(loop) : [...Object.keys(once), DONE];
  for (const [local, steps] of Object.entries<string[]>(resetAt)) {
    if (!Object.hasOwn(locals, local))
      throw new SpecError(`${location}: "${local}" is not a local. Declare its type under locals.`);
    for (const step of steps) {
      if (!positions.includes(step))
        throw new SpecError(`${location}.${local}: unknown step "${step}"; ${suggestion(String(step), positions, "steps")}`);
    }
  }
};

const validateStep = (location: string, label: string, step: Untyped, parts: Parts): void => {
  if (label === DONE) throw new SpecError(`${location}: "${DONE}" is the position after the last step. Rename the step.`);
  if (/^\d+$/.test(label))
    throw new SpecError(`${location}: JavaScript reorders numeric keys, so a step cannot have a number as its name.`);
  if (!isRecord(step)) throw new SpecError(`${location}: expected a function, or an object with a guard or an effect.`);
  rejectUnknownMembers(location, step, STEP_MEMBERS);
  const { choose = {}, guard, effect, fair } = step;
  if (!isRecord(choose)) throw new SpecError(`${location}.choose: expected an object of domains, such as { key: Key }.`);
  validateNames(location, Object.keys(choose), parts);
  if (effect !== undefined && typeof effect !== "function")
    throw new SpecError(`${location}.effect: expected a function: (s, me) => { ... }.`);
  const conditions = isRecord(guard) ? Object.values(guard) : [guard];
  if (guard !== undefined && conditions.some((holds) => typeof holds !== "function"))
    throw new SpecError(`${location}.guard: expected a function, or an object of named functions.`);
  const reserved = [AT, UNNAMED_GUARD].find((name) => isRecord(guard) && Object.hasOwn(guard, name));
  if (reserved !== undefined) throw new SpecError(`${location}.guard: a condition cannot be called "${reserved}". Rename it.`);
  validateFairness(location, fair);
};

const validateFairness = (location: string, fair: unknown): void => {
  if (fair !== undefined && fair !== false && fair !== "weak" && fair !== "strong")
    throw new SpecError(`${location}.fair: expected "weak", "strong" or false.`);
};

const validateNames = (location: string, names: readonly string[], parts: Parts): void => {
  const taken = names.find((name) => RESERVED_NAMES.includes(name) || Object.hasOwn(parts, name));
  if (taken !== undefined) throw new SpecError(`${location}: a local or a choice cannot be called "${taken}". Rename it.`);
};
