// A snapshot loses the prototypes of its objects when it is serialized. This restores them, as far
// as possible, for a snapshot that lists no repairs (machine/repairs.ts).
import type { Repair } from "../machine/repairs.ts";

/**
 * Removes the prototype of each object in `value` whose counterpart in the initial state has none.
 * Such objects hold user keys, which may be called `constructor`.
 */
export const restorePrototypes = (initial: unknown, value: unknown): unknown => {
  if (!isObject(initial) || !isObject(value) || Array.isArray(value)) return value;
  if (Object.getPrototypeOf(initial) === null) Object.setPrototypeOf(value, null);
  // A getter builds its result anew, which for a large store takes longer than an election timeout.
  for (const name of Object.keys(initial))
    restorePrototypes(initial[name], Object.getOwnPropertyDescriptor(value, name)?.value);
  return value;
};

/** Whether `restorePrototypes` would make this repair anyway. */
export const isImpliedRepair = (initial: unknown, [path, kind]: Repair): boolean => {
  let part = initial;
  for (const step of path)
    part = isObject(part) && typeof step === "string" && Object.hasOwn(part, step) && part[step];
  return kind === "no prototype" && isObject(part) && Object.getPrototypeOf(part) === null;
};

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null;
