// Derived values: functions of the state that traces show beside the variables. A search never evaluates them.
import { SpecError } from "../spec-error.ts";
import type { AnyType, Initial } from "./type.ts";

declare const hasType: unique symbol;

/** The result of a function that `typed` made. */
export interface TypedValue {
  readonly [hasType]: true;
}

/** The type of a derived value. It cannot hold ids without `typed`, because a trace would show them as numbers. */
export type DerivedValue =
  | TypedValue
  | string
  | number
  | boolean
  | null
  | undefined
  | Iterable<DerivedValue>
  | { readonly [field: string]: DerivedValue };

/**
 * Gives a derived value a type, so that traces show it like a variable, with ids by name. The function returns the value in the
 * form of `init`.
 *
 * ```ts
 * derived: { holders: typed(setOf(Node), (s) => Node.filter((n) => s.node[n].state === "holding")) },
 * ```
 */
export const typed = <T extends AnyType, S>(
  type: T,
  compute: (state: S) => Initial<{ value: T }>["value"],
): ((state: S) => TypedValue) => {
  if (typeof type?.kind !== "string" || typeof compute !== "function")
    throw new SpecError("typed takes a type and a function of the state: typed(setOf(Node), (s) => ...)");
  return Object.assign((state: S) => compute(state) as unknown as TypedValue, { type });
};

/** Returns the types of those derived values that have one. */
export const getDerivedTypes = (derived: object = {}): Record<string, AnyType> =>
  Object.fromEntries(Object.entries(derived).flatMap(([name, { type }]) => (type === undefined ? [] : [[name, type]])));
