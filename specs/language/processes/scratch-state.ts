// A copy-on-write view of the state, on which a guard can try the effect of its step.
import { hasMembers } from "../iterable.ts";

/** The methods that change a set, a network or a partial map. */
const MUTATORS: readonly PropertyKey[] = ["add", "remove", "clear", "assign", "delete", "set", "send", "consume", "reply"];

/** Assignments and list operations change only the view. The methods in `MUTATORS` do nothing. */
export const createScratchState = (value: any): any => {
  // During a check, an instant is an object that inherits from Number.
  if (typeof value !== "object" || value === null || value instanceof Number) return value;
  // A map of optional values whose keys are 0, 1, 2 and so on is an array with methods.
  if (Array.isArray(value) && !("has" in value)) return Array.from(value, createScratchState);
  const read = (copy: Record<PropertyKey, unknown>, key: PropertyKey): unknown => {
    if (Object.hasOwn(copy, key)) return copy[key];
    const isMutator = MUTATORS.includes(key) && (hasMembers(value) || !(key in value) || typeof value[key] === "function");
    if (isMutator && key === "delete") return (member: unknown) => value.has(member);
    if (isMutator) return () => (key === "set" ? view : undefined);
    const member = value[key];
    if (typeof member === "function") return member.bind(value);
    copy[key] = createScratchState(member);
    return copy[key];
  };
  const view: object = new Proxy(
    {},
    {
      get: read,
      set: (copy, key, member) => Reflect.set(copy, key, member),
      has: (_, key) => key in value,
      ownKeys: () => Object.keys(value),
      getOwnPropertyDescriptor: (copy, key) =>
        Object.hasOwn(value, key) ? { value: read(copy, key), enumerable: true, configurable: true } : undefined,
    },
  );
  return view;
};
