// The interface between processes and ready-made parts, such as a database.

import type { ActionRole } from "./role.ts";
import { SpecError } from "./spec-error.ts";
import type { Domain } from "./types/domain.ts";
import type { AnyType, Fields, Nothing } from "./types/type.ts";

/** The process that uses a part. */
export interface Client {
  /** Whether this process is the given member of the part's `by`. */
  is(owner: unknown): boolean;
  /** Returns its member of the part's `by`. Throws if it has none. */
  id(): any;
  /** The name under which the process is declared. */
  readonly process?: string;
  /** In a guard: tries the step's effect on a copy of the state, and lists its calls of this part. It lists none if that fails. */
  previewCalls?(): readonly PartCall[];
}

/** A call of one of a part's operations. */
export interface PartCall {
  readonly name: string;
  readonly args: readonly unknown[];
}

/** The arguments with which a guard called an operation such as `canLock`. The process waits for those in `denied`. */
export interface PartRequest {
  readonly granted: readonly (readonly any[])[];
  readonly denied: readonly (readonly any[])[];
}

/** Lists a request for each choice of a client's next step that is enabled, or would be if the operation returned true. */
export type ListRequests = (client: unknown, operation: string) => readonly PartRequest[];

/** A moment beyond which time does not pass. */
export interface Deadline {
  /** What has set it, such as the name of a timer. It tells apart the deadlines that fall on one tick. */
  readonly source: string;
  /** The number of ticks that are left. It is due at 0. */
  readonly ticks: number;
}

/** Describes timers that can stop time. */
export interface Deadlines {
  /** Names a deadline that has fired, and so keeps time from passing. */
  findOverdue(variable: any): string | undefined;
  /** Names a timer that needs time to pass. */
  findRunning(variable: any): string | undefined;
  /** Lists the deadlines that are set. */
  list(variable: any): Deadline[];
}

/** A step that a part takes by itself, such as a timeout. It is weakly fair for each choice of its parameters. */
export interface PartAction<P> {
  /** The parameters, as in an action. */
  readonly params?: { readonly [N in keyof P]: Domain<P[N]> };
  /** `true` for a step that need never happen. It is not fair, does not prevent a deadlock, and is given `listRequests`. */
  readonly environment?: boolean;
  /** The role of the step, which means the same as that of an action. */
  readonly role?: ActionRole;
  /** The guard. It is given the part's variable, not the whole state. */
  guard(variable: any, args: P, listRequests?: ListRequests): boolean;
  /** The guard in words, for reports: `"the lease is held"`. */
  readonly enabledIf?: string;
  /** The effect. It is given the part's variable, not the whole state. */
  effect(variable: any, args: P, listRequests?: ListRequests): Nothing;
}

/**
 * A variable with operations, such as a database. Steps call them through `me`, as in `me.db.commit()`. Guards may call `Reads`,
 * and effects also `Writes`.
 */
// biome-ignore lint/complexity/noBannedTypes: in this public type, `{}` means that there are no actions.
export interface Part<F extends Fields = any, Reads = unknown, Writes = unknown, Actions = {}> {
  /** The fields of its variable. */
  readonly fields: F;
  /** The initial value of its variable. */
  readonly init: unknown;
  /** The processes that can hold something in it: the `each` of a process, or a `oneOf` of process names and string ids. */
  readonly by?: Domain<any>;
  /** Binds its operations to the variable and to the process that calls them. */
  open(variable: any, client: Client): { readonly reads: Reads; readonly writes: Writes };
  /** Runs when a process among `by` crashes. */
  onCrash?(variable: any, client: Client): void;
  /** Lets processes of different kinds that have the same id act as one client. */
  readonly shared?: boolean;
  /** Whether this member of `by` holds something. With it, kinds of process that have the same id are told apart. */
  isHeldBy?(variable: any, id: any): boolean;
  /** Whether it holds a message that nobody has handled. A program is not idle then. */
  readonly hasWaitingMessage?: (variable: any) => boolean;
  /** Whether the process must still commit or roll back. It is an error if it has ended. */
  hasOpenTransaction?(variable: any, client: Client): boolean;
  /** With this, traces show each call. It returns the types of those arguments and results that may hold ids. */
  getCallTypes?(call: PartCall): { readonly args?: readonly (AnyType | undefined)[]; readonly result?: AnyType };
  /** The fields whose changes a trace leaves out if it shows the calls that made them. */
  readonly bookkeeping?: readonly string[];
  /** Set if the part can stop time. It is an error if it does so forever. */
  readonly deadlines?: Deadlines;
  /** Its own steps. `Expires` of the part `lock` becomes the action `lockExpires`. */
  readonly actions?: { readonly [K in keyof Actions]: PartAction<Actions[K]> };
}

/** Parts by name. */
export type Parts = Record<string, Part<any, unknown, unknown, any>>;

/** Rejects an option of a part that is not a domain. */
export const requireDomain = (location: string, value: unknown): void => {
  if (!Array.isArray((value as Partial<Domain<unknown>> | undefined)?.values))
    throw new SpecError(`${location}: expected a domain, such as ids("worker", 2).`);
};

/** Rejects an option of a part that is not a whole number of at least 1. */
export const requireCount = (location: string, value: unknown): void => {
  if (!Number.isInteger(value) || (value as number) < 1)
    throw new SpecError(`${location}: expected a whole number of at least 1, got ${String(value)}.`);
};

/** Validates and returns the option `shared` of a part. */
export const readSharedOption = (part: string, { shared = false }: { readonly shared?: boolean }): boolean => {
  if (typeof shared !== "boolean") throw new SpecError(`${part}: shared: expected true or false.`);
  return shared;
};

/** Returns the `init` of a type in which every set is empty and every other value is null. */
export const createEmptyValue = (type: any): any => {
  if (type.kind === "map") return createEmptyValue(type.values);
  if (type.kind !== "record") return type.kind === "set" ? [] : null;
  return Object.fromEntries(Object.entries(type.fields).map(([name, field]) => [name, createEmptyValue(field)]));
};
