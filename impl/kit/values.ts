// Copies, freezes and measures plain data. These functions run for every message and record.

/** Returns a deep copy that shares only the frozen parts, which can never change. */
export const copyUnlessFrozen = <T>(value: T): T =>
  typeof value !== "object" || value === null || Object.isFrozen(value)
    ? value
    : copyContainer(value);

/** Returns a deep copy that is mutable throughout, even where the original is frozen. */
export const deepCopy = <T>(value: T): T => {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(deepCopy) as T;
  const copy = { ...value };
  for (const name in copy) if (typeof copy[name] === "object") copy[name] = deepCopy(copy[name]);
  return copy;
};

/** Like `deepCopy`, but a dictionary stays one, and an object in two places stays one object. */
export const copyGraph = <T>(value: T, copies = new Map<unknown, unknown>()): T => {
  if (typeof value !== "object" || value === null) return value;
  if (copies.has(value)) return copies.get(value) as T;
  const prototype: unknown = Object.getPrototypeOf(value);
  const isArray = Array.isArray(value);
  const isInstance = !isArray && prototype !== null && Object.getPrototypeOf(prototype) !== null;
  const copy = (isInstance ? structuredClone(value) : isArray ? value.slice() : { ...value }) as T;
  copies.set(value, copy);
  if (prototype === null) Object.setPrototypeOf(copy, null);
  if (!isInstance) for (const name in copy) copy[name] = copyGraph(copy[name], copies);
  return copy;
};

/** Returns an iterable that calls `open` anew for each iteration. */
export const reiterable = <T>(open: () => Iterable<T>): Iterable<T> => ({
  [Symbol.iterator]: () => open()[Symbol.iterator](),
});

/** Whether a value survives a round trip through JSON unchanged. */
export const isJson = (value: unknown): boolean => {
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0);
  if (typeof value !== "object") return typeof value === "string" || typeof value === "boolean";
  if (value === null) return true;
  if (Array.isArray(value))
    return (
      value.findIndex((item) => !isJson(item)) < 0 && Object.keys(value).length === value.length
    );
  if (value.constructor !== Object) return false;
  for (const name in value) if (!isJson((value as Record<string, unknown>)[name])) return false;
  return true;
};

/** Freezes a value recursively, so that it can be passed around without being copied. */
export const freezeDeeply = <T>(value: T): T => {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value;
  if (Array.isArray(value)) value.forEach(freezeDeeply);
  else for (const name in value) if (typeof value[name] === "object") freezeDeeply(value[name]);
  return Object.freeze(value);
};

/** Stands in for a copy function where values are never edited. */
export const noCopy = <T>(value: T): T => value;

const copyContainer = <T extends object>(value: T): T => {
  if (Array.isArray(value)) return value.map(copyUnlessFrozen) as unknown as T;
  // The spread copies all primitive fields at once, and those are the majority.
  const copy = { ...value };
  for (const name in copy)
    if (typeof copy[name] === "object") copy[name] = copyUnlessFrozen(copy[name]);
  return copy;
};

/** Estimates the encoded size without encoding. Non-ASCII text takes up to three times as much. */
export const estimateSize = (value: unknown): number => {
  if (typeof value === "string") return value.length + 2;
  if (typeof value !== "object" || value === null) return 8;
  let size = 2;
  if (Array.isArray(value))
    for (let i = 0; i < value.length; i++) size += estimateSize(value[i]) + 1;
  else
    for (const name in value)
      size += name.length + estimateSize((value as Record<string, unknown>)[name]);
  return size;
};
