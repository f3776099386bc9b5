// An effect may put a literal into a list and read it back. Both engines then hand out the interned value.
import type { Untyped } from "../definition/model.ts";
import { isScalar, type Schema } from "../definition/schema.ts";
import { normalize } from "./values.ts";

const SEARCHES: ReadonlySet<PropertyKey> = new Set(["includes", "indexOf", "lastIndexOf"]);

const targets = new WeakMap<object, object>();
const proxies = new WeakMap<object, object>();

/** Whether some values of this type are objects. */
export const hasObjectValues = (schema: Schema): boolean =>
  !isScalar(schema) ||
  schema.kind === "subsets" ||
  (schema.kind === "optional" && hasObjectValues(schema.of as Schema));

/** Wraps a list, or a map of values, that an effect edits, so that reading an element gives the interned value. */
export const withInternedElements = <T extends object>(container: T, element: Schema): T => {
  // A proxy may not answer differently from a frozen target. Nothing can be written to one, so a copy will do.
  if (Object.isFrozen(container)) return internedCopy(container, element);
  const known = proxies.get(container);
  if (known) return known as T;
  const proxy = new Proxy(container, {
    get: (target: Untyped, name) => {
      const value = target[name];
      if (typeof value === "object" && value !== null && typeof name === "string") {
        const interned = normalize(element, value);
        return interned === value || Object.isFrozen(target) ? value : interned;
      }
      if (typeof value !== "function" || !SEARCHES.has(name)) return value;
      return (sought: unknown, ...rest: unknown[]) =>
        value.call(proxy, normalize(element, sought), ...rest);
    },
    set: (target, name, value) => Reflect.set(target, name, value),
  }) as T;
  targets.set(proxy, container);
  proxies.set(container, proxy);
  return proxy;
};

const internedCopy = <T extends object>(container: T, element: Schema): T => {
  const entries = Object.entries(container).map(([key, value]) => [key, normalize(element, value)]);
  const copy = Object.freeze(
    Object.assign(Array.isArray(container) ? [] : {}, Object.fromEntries(entries)),
  );
  targets.set(copy, container);
  return copy;
};

/** The container behind such a wrapper. Any other value is returned as it is. */
export const unwrapElements = <T>(value: T): T =>
  (targets.get(value as object) as T | undefined) ?? value;
