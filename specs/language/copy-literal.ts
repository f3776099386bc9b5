import { INSPECT } from "./inspect.ts";
import { isOwnSetPrototype } from "./types/value-set.ts";

/** Copies objects, arrays and sets deeply. Parts use it, so that a later edit cannot change a written row or a sent message. */
export const copyLiteral = <T>(value: T): T => {
  if (Array.isArray(value)) return Array.from(value, copyLiteral) as T;
  if (typeof value !== "object" || value === null) return value;
  if (isOwnSetPrototype(Object.getPrototypeOf(value))) return new Set(Array.from(value as T & Set<unknown>, copyLiteral)) as T;
  // The records of the state are printable. The checker copies those itself.
  if (INSPECT in value) return value;
  if (Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, copyLiteral(field)])) as T;
};
