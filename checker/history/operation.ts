// A recorded history: what clients asked of a store, what came back, and in which order.
import type { Json } from "../result.ts";

/** `ok`: it took effect. `fail`: it did not. `info`: nobody knows, and it may still take effect later. */
export type Outcome = "ok" | "fail" | "info";

export interface Operation {
  /** Its place in the order of invocations. */
  readonly id: number;
  readonly process: string;
  /** What was done: `read`, `write`, `txn`. */
  readonly f: string;
  readonly key?: Json;
  /** The arguments, or the result where one came back. */
  readonly value: Json;
  /** The value of the invocation, where a different result has replaced it. */
  readonly input?: Json;
  readonly outcome: Outcome;
  /** When it was invoked and when it came back, as places in the order of all events; infinite if it never did. */
  readonly start: number;
  readonly end: number;
  /** The lines of the file that tell of it, or the places in the list that was given. */
  readonly lines: readonly number[];
}

/** One event as it is recorded. A line with `start` is a whole operation. */
export interface HistoryEvent {
  readonly process: string | number;
  readonly type?: "invoke" | Outcome;
  readonly f: string;
  readonly key?: Json;
  readonly value?: Json;
  /** Times on one clock, in any unit; without an end, the outcome is not known. */
  readonly start?: number;
  readonly end?: number | null;
}

/** Operations that cannot all be explained, and why. */
export interface Conflict {
  readonly why: string;
  readonly key?: Json;
  readonly operations: readonly Operation[];
}

/** A violation, "unknown" if a search was stopped, or undefined if the property holds. */
export type Answer = Conflict | "unknown" | undefined;

export const withKey = (key: Json | undefined, answer: Answer): Answer =>
  typeof answer === "object" && key !== undefined ? { ...answer, key } : answer;

export const groupByKey = (operations: readonly Operation[]): Operation[][] => {
  const groups = new Map<string, Operation[]>();
  for (const operation of operations) {
    const key = toCanonicalText(operation.key);
    const group = groups.get(key);
    if (group) group.push(operation);
    else groups.set(key, [operation]);
  }
  return [...groups.values()];
};

/** Text that is equal only for equal values, provided that they have been through `normalizeValue`. */
export const toCanonicalText = (value: Json | undefined): string =>
  typeof value === "number" && Number.isFinite(value)
    ? String(value)
    : JSON.stringify(value ?? null);
