// Strict prototypes, which make it an error to read a member that does not exist. In a spec, `undefined` from a misspelled
// field would silently make a comparison false.
import { makePrintable } from "./inspect.ts";
import { redirectWrite, rejectWrite } from "./rejected-write.ts";

/** Libraries probe any object for these names when they await, print or compare it. Reading them must not throw. */
const PROBED_NAMES = new Set(["then", "toJSON", "inspect", "asymmetricMatch", "nodeType", "tagName"]);
export const isProbedName = (name: string): boolean => PROBED_NAMES.has(name) || /^(\$\$|@@|__)/.test(name);

/** Immer reads these to find out whether an object is its own draft, and whether it can copy it. */
export const IMMER_STATE: unique symbol = Symbol.for("immer-state");
export const IMMER_DRAFTABLE: unique symbol = Symbol.for("immer-draftable");

/** Immer reads these from every object repeatedly. They are defined in front of the proxy, which is slower. */
const IMMER_SYMBOLS = [IMMER_STATE, IMMER_DRAFTABLE];

/**
 * Creates a prototype that calls `onUnknown` when a missing member is read. JavaScript consults the prototype only after the
 * object itself, so reading an existing member costs nothing. `onAdd` is called before a missing member is assigned.
 */
export const createStrictPrototype = (
  base: object,
  onUnknown: (name: string, receiver: object) => undefined,
  onAdd?: (receiver: object) => void,
): object => {
  const fallback = new Proxy(base, {
    get: (target, name, receiver) =>
      typeof name === "symbol" || name in target || isProbedName(name)
        ? Reflect.get(target, name, receiver)
        : onUnknown(name, receiver),
    set: (target, name, value, receiver) => {
      onAdd?.(receiver);
      return (
        Reflect.set(target, name, value, receiver) ||
        redirectWrite(receiver, String(name), value) ||
        rejectWrite(new TypeError(`Cannot add property ${String(name)}, object is not extensible`))
      );
    },
  });
  const prototype = Object.create(
    fallback,
    Object.fromEntries(IMMER_SYMBOLS.map((name) => [name, { value: Reflect.get(base, name) }])),
  );
  makePrintable(prototype);
  return Array.isArray(base) ? prototype : Object.defineProperty(prototype, Symbol.toPrimitive, { value: toText });
};

/** Replaces "[object Object]", with which all records would compare as equal when converted to strings. */
export function toText(this: object): string {
  return JSON.stringify(this);
}

/**
 * Declares the fields of a strict prototype's objects. The first assignment to a field is slow if it has to reach the proxy.
 */
export const declareFields = (prototype: object, names: readonly string[]): void => {
  for (const name of names) if (!(name in prototype)) Object.defineProperty(prototype, name, { writable: true });
};
