// The marks that `program` leaves on a spec. The engines ignore them. Mutants and reports use them to work with the author's
// steps instead of the generated actions.
import type { Deadlines, Parts } from "./part.ts";

/** The key of an action's `ProcessAction`. It is registered, because a spec may be loaded with another copy of this module. */
export const PROCESS_ACTION: unique symbol = Symbol.for("quorate.processAction") as never;

/** The parameter that holds the id of the acting process. */
export const SELF = "self";
/** The field that holds the next step of a process, and the name of the guard condition that tests it. */
export const AT = "at";
/** The position of a `once` process after its last step. */
export const DONE = "done";
/** The name of the condition that holds a step's guard, if the author gave a single function. */
export const UNNAMED_GUARD = "guard";

/** The guard and effect of a step, or of the action that it compiles to. */
export interface Callbacks {
  readonly guard?: unknown;
  readonly effect?: unknown;
}

/** Describes an action that is a step or the crash of a process. */
export interface ProcessAction {
  /** The name of the process, which is also the name of its variable. */
  readonly process: string;
  /** The step as its author wrote it. A crash has none. */
  readonly step?: {
    /** Its name in the process. The action's name differs if another process has a step of that name. */
    readonly label: string;
    readonly written: Callbacks;
    /** Returns the members of the action for another guard and effect. */
    readonly compile: (written: Callbacks) => Callbacks;
    /** Whether a local keeps its value if the process goes on to a step, or past the last one. */
    readonly keeps: (local: string, target: string | undefined) => boolean;
  };
}

/** Returns undefined for an ordinary action. */
export const getProcessAction = (action: unknown): ProcessAction | undefined =>
  (action as { readonly [PROCESS_ACTION]?: ProcessAction } | undefined)?.[PROCESS_ACTION];

/** Returns the name of the action that a process takes at a position, or undefined if it is done. */
export const findStepAction = (actions: object, process: string, label: string): string | undefined =>
  Object.entries(actions).find(([, action]) => {
    const found = getProcessAction(action);
    return found?.process === process && found.step?.label === label;
  })?.[0];

/** The key of a program's parts, which traces ask how to show their calls. */
export const PROGRAM_PARTS: unique symbol = Symbol.for("quorate.programParts") as never;

export const getProgramParts = (spec: object): Parts => (spec as { readonly [PROGRAM_PARTS]?: Parts })[PROGRAM_PARTS] ?? {};

/** Whether a record is the state of a process or of a part. It is undefined for the author's own records. */
export const getRole = (type: object): "process" | "part" | undefined => (type as { readonly role?: "process" | "part" }).role;

/** The field of a part's variable that only the part uses. Reports omit it, and so may an `init` or a saved trace. */
export const INTERNAL = "_internal";

/** Marks a step that a part may never need to take. Its value compiles the step again for a mutant's actions. */
export const IMPLICIT_ACTION: unique symbol = Symbol.for("quorate.implicitAction") as never;

export const isImplicitAction = (action: object | undefined): boolean => action !== undefined && IMPLICIT_ACTION in action;

/** The key under which a `crashes` fault keeps its test of whether a process is running. */
export const IS_RUNNING: unique symbol = Symbol.for("quorate.isRunning") as never;

/** The key under which `crashes` and `restarts` keep their `upon` in a spec with `breaks`, where they need the whole state. */
export const WRITTEN_UPON: unique symbol = Symbol.for("quorate.writtenUpon") as never;

const PART_EFFECT = Symbol.for("quorate.partEffect");

/** Marks the effect of a step that a part takes by itself. */
export const markPartEffect = (effect: object): void => void Object.assign(effect, { [PART_EFFECT]: true });

export const isPartEffect = (effect: object): boolean => PART_EFFECT in effect;

const GENERATED_FAIRNESS = Symbol.for("quorate.generatedFairness");

/** Marks an entry of `fairness` that comes from a part or from a `fair`, and so is not in the author's object. */
export const markGeneratedFairness = (entry: object): object => ({ ...entry, [GENERATED_FAIRNESS]: true });

export const isGeneratedFairness = (entry: unknown): boolean => GENERATED_FAIRNESS in Object(entry);

/** The key of a spec's `ProgramChecks`. */
export const PROGRAM_CHECKS: unique symbol = Symbol.for("quorate.programChecks") as never;

/** A state that shows a mistake in the program. */
export interface ForbiddenState {
  readonly name: string;
  readonly message: string;
  readonly holds: (state: any) => boolean;
}

/** The checks that a program must pass, beside its properties, before it is verified. */
export interface ProgramChecks {
  readonly forbidden: readonly ForbiddenState[];
  /** The parts that must not stop time forever. */
  readonly clocks: readonly { readonly part: string; readonly deadlines: Deadlines }[];
  /** Sentences to print beside the verdict. */
  readonly assumptions: readonly string[];
}

export const getProgramChecks = (spec: object): ProgramChecks =>
  (spec as { readonly [PROGRAM_CHECKS]?: ProgramChecks })[PROGRAM_CHECKS] ?? { forbidden: [], clocks: [], assumptions: [] };

/** Words a guard that the user did not write, so that reports need not quote it: `the lease is held`. */
export const describeGuard = <G extends object>(guard: G, enabledIf: string): G => Object.assign(guard, { enabledIf });

/** Returns a phrase such as `only if the lease is held`, or undefined for a guard of the user's. */
export const getGuardDescription = ({ guard }: Callbacks): string | undefined => {
  const { enabledIf } = (guard ?? {}) as { readonly enabledIf?: unknown };
  return typeof enabledIf === "string" ? `only if ${enabledIf}` : undefined;
};

/** The key of an effect that runs once on a spec's `init`, to give its initial state. A system starts its nodes with it. */
export const FIRST_EFFECT: unique symbol = Symbol.for("quorate.firstEffect") as never;

/** The key of the named conditions that a spec adds to the `within` of its instances. */
export const OWN_BOUNDS: unique symbol = Symbol.for("quorate.ownBounds") as never;
