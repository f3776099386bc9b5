// A ready-made part: timers that count down. Only the remaining ticks are stored, so runs of any length have finitely many states.

import { suggestion } from "../nearest.ts";
import { type Deadlines, type Part, requireCount, requireDomain } from "../part.ts";
import type { Untyped } from "../processes/process-context.ts";
import { StepError } from "../processes/step-error.ts";
import { SpecError } from "../spec-error.ts";
import { type Domain, optional, range } from "../types/domain.ts";
import { type MapOf, mapOf } from "../types/state.ts";
import { rejectUnknownMembers } from "../unknown-members.ts";

/** One timer, or one for each key. */
export interface TimerOptions {
  /** Declares one timer for each value, such as each job. */
  readonly each?: Domain<any>;
  /** The number of ticks after which it fires. */
  readonly ticks: number;
  /** Once it has fired, time stands still until it is restarted or cancelled. This assumes that a process is never late. */
  readonly deadline?: boolean;
}

type Timers = Record<string, TimerOptions>;
type KeyArgument<T> = T extends { readonly each: Domain<infer K> } ? [key: K] : [];
type Ticks = number | null;

/** The variable of timers: the remaining ticks of each, which is 0 once it has fired and null if it is not set. */
export type TimerFields<T extends Timers> = {
  [N in keyof T]: T[N] extends { readonly each: Domain<infer K> }
    ? MapOf<K, Ticks, Ticks, Ticks, Ticks, Domain<Ticks>>
    : Domain<Ticks>;
};

/** The queries on timers that both guards and effects can call. */
export interface TimerReads<T extends Timers> {
  /** Whether the timer is set and has not fired yet. */
  isRunning<N extends keyof T>(timer: N, ...key: KeyArgument<T[N]>): boolean;
  /** Whether the timer has fired. It stays so until it is restarted or cancelled. */
  hasFired<N extends keyof T>(timer: N, ...key: KeyArgument<T[N]>): boolean;
}

/** The operations on timers that effects can call. */
export interface TimerWrites<T extends Timers> {
  /** Starts or restarts the timer. */
  start<N extends keyof T>(timer: N, ...key: KeyArgument<T[N]>): void;
  /** Unsets the timer. */
  cancel<N extends keyof T>(timer: N, ...key: KeyArgument<T[N]>): void;
}

/**
 * Named timers on one clock: `timers({ visibility: { each: Job, ticks: 2 }, retry: { ticks: 1 } })`. A tick counts all of them
 * down together. Any number of steps can happen between two ticks. A crash does not cancel a timer.
 */
export const timers = <T extends Timers>(
  declared: T,
): Part<TimerFields<T>, TimerReads<T>, TimerWrites<T>, { Ticks: unknown }> => {
  const entries = Object.entries(declared ?? {});
  if (entries.length === 0) throw new SpecError("timers: give it a timer: timers({ retry: { ticks: 2 } }).");
  for (const [name, options] of entries) {
    rejectUnknownMembers(`timers: ${name}`, options, ["each", "ticks", "deadline"]);
    requireCount(`timers: ${name}.ticks`, options?.ticks);
    if (Object.hasOwn(options, "each")) requireDomain(`timers: ${name}.each`, options.each);
  }
  const all = entries.flatMap(([name, { each, deadline }]) =>
    (each?.values ?? [undefined]).map((key) => ({ name, key, deadline })),
  );

  /** Returns the object and the member that hold a timer's remaining ticks. */
  const locate = (clock: Untyped, name: string, key: any): [holder: Untyped, member: string] => {
    if (!Object.hasOwn(declared, name))
      throw new StepError(`unknown timer "${String(name)}"; ${suggestion(String(name), Object.keys(declared), "timers")}`);
    if ((declared[name].each === undefined) !== (key === undefined))
      throw new StepError(`the timer ${name} ${key === undefined ? "needs a key" : "takes no key"}.`);
    return declared[name].each === undefined ? [clock, name] : [clock[name], key];
  };
  const get = (clock: Untyped, name: string, key: unknown): Ticks => {
    const [holder, member] = locate(clock, name, key);
    return holder[member];
  };
  const set = (clock: Untyped, name: string, key: unknown, ticks: Ticks): void => {
    const [holder, member] = locate(clock, name, key);
    holder[member] = ticks;
  };
  const isRunning = (clock: Untyped, name: string, key: unknown): boolean => (get(clock, name, key) ?? 0) > 0;

  const fields = entries.map(([name, { each, ticks }]) => {
    const remaining = optional(range(0, ticks));
    return [name, each === undefined ? remaining : mapOf(each, remaining)];
  });
  const open = (clock: Untyped) => ({
    reads: {
      isRunning: (name: string, key: unknown) => isRunning(clock, name, key),
      hasFired: (name: string, key: unknown) => get(clock, name, key) === 0,
    },
    writes: {
      start: (name: string, key: unknown) => set(clock, name, key, declared[name]?.ticks),
      cancel: (name: string, key: unknown) => set(clock, name, key, null),
    },
  });
  const deadlines: Deadlines = {
    findOverdue: (clock) => all.find(({ name, key, deadline }) => deadline && get(clock, name, key) === 0)?.name,
    findRunning: (clock) => all.find(({ name, key }) => isRunning(clock, name, key))?.name,
    list: (clock) =>
      all.flatMap(({ name, key, deadline }) => {
        const ticks = get(clock, name, key);
        return deadline && ticks !== null ? { source: name, ticks } : [];
      }),
  };
  return {
    ...(all.length > 1 && all.some(({ deadline }) => deadline) && { deadlines }),
    fields: Object.fromEntries(fields),
    init: Object.fromEntries(entries.map(([name]) => [name, null])),
    open: open as never,
    getCallTypes: ({ args: [name] }) => ({ args: [undefined, declared[name as string].each] }),
    actions: {
      Ticks: {
        role: "timeout",
        enabledIf: "a timer is running and none is overdue",
        guard: (clock) => deadlines.findRunning(clock) !== undefined && deadlines.findOverdue(clock) === undefined,
        effect: (clock) => {
          for (const { name, key } of all) if (isRunning(clock, name, key)) set(clock, name, key, get(clock, name, key)! - 1);
        },
      },
    },
  };
};
