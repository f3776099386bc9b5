/** Whoever awaits, prints or compares an object asks it for these. */
const PROBED_NAMES = new Set(["then", "toJSON", "inspect", "asymmetricMatch", "nodeType", "tagName"]);
export const isProbedName = (name: string): boolean => PROBED_NAMES.has(name) || /^(\$\$|@@|__)/.test(name);

/** What immer asks each object for, again and again: answered before the proxy is reached, which takes longer. */
const IMMER_SYMBOLS = ["immer-state", "immer-draftable"].map(Symbol.for);

/**
 * A prototype that refuses to be asked for what an object does not have: `undefined` would pass for an answer. An object is
 * asked first, and its prototype only for the rest, so that reading what is there costs nothing.
 */
export const createStrictPrototype = (base: object, refuse: (name: string, of: object) => undefined): object => {
  const last = new Proxy(base, {
    get: (target, name, of) =>
      typeof name === "symbol" || name in target || isProbedName(name) ? Reflect.get(target, name, of) : refuse(name, of),
  });
  const prototype = Object.create(
    last,
    Object.fromEntries(IMMER_SYMBOLS.map((name) => [name, { value: Reflect.get(base, name) }])),
  );
  return Array.isArray(base) ? prototype : Object.defineProperty(prototype, Symbol.toPrimitive, { value: toText });
};

/** As "[object Object]", all records would have the same text and compare as equal. */
function toText(this: object): string {
  return JSON.stringify(this);
}

/** Names what the objects of a strict prototype all have. To assign a new field is slow if it must pass the proxy. */
export const declareFields = (prototype: object, names: readonly string[]): void => {
  for (const name of names) if (!(name in prototype)) Object.defineProperty(prototype, name, { writable: true });
};
