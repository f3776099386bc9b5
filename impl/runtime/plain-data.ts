// Plain data means primitives, arrays, and objects without a class. A core's state must be plain
// data, so that states can be compared, frozen and printed.

import { current, isDraft } from "immer";

/**
 * In the checker and the simulator, a step edits a draft of Immer, so that the earlier state stays
 * intact. A draft must not outlive its step, so this returns its current value.
 */
export const undraft = <T>(value: T): T =>
  isDraft(value) ? (current(value as object) as T) : value;

/**
 * Returns a text that is the same for two values exactly when they are equal, regardless of the
 * order of their fields.
 * @throws TypeError with the path of a part that is not plain data.
 */
export const canonicalText = (value: unknown): string => {
  switch (typeof value) {
    case "string":
      return JSON.stringify(value);
    case "number":
      return Object.is(value, -0) ? "-0" : String(value);
    case "bigint":
      return `${value}n`;
    case "boolean":
    case "undefined":
      return String(value);
    case "object":
      if (value === null) return "null";
      return Array.isArray(value) ? arrayText(value) : objectText(value);
    default:
      throw notPlainDataError(value);
  }
};

const arrayText = (array: readonly unknown[]): string => {
  let text = "[";
  for (let i = 0; i < array.length; i++) {
    if (i > 0) text += ",";
    text += childText(array[i], i);
  }
  return `${text}]`;
};

const objectText = (object: object): string => {
  if (!isPlainObject(object)) throw notPlainDataError(object);
  const names = Object.keys(object);
  for (let i = 1; i < names.length; i++) if (names[i] < names[i - 1]) names.sort();
  let text = "{";
  for (const name of names) {
    if (text.length > 1) text += ",";
    text += `${quoteName(name)}:${childText((object as Record<string, unknown>)[name], name)}`;
  }
  return `${text}}`;
};

const childText = (part: unknown, name: string | number): string => {
  try {
    return canonicalText(part);
  } catch (error) {
    throw error instanceof NotPlainDataError
      ? new NotPlainDataError(error.kind, [name, ...error.path])
      : error;
  }
};

const quotedNames = new Map<string, string>();

/** Caches field names, which repeat. The cache is bounded, because keys can also be data. */
const quoteName = (name: string): string => {
  let text = quotedNames.get(name);
  if (text === undefined) {
    text = JSON.stringify(name);
    if (quotedNames.size < 10_000) quotedNames.set(name, text);
  }
  return text;
};

/** Whether both are plain data and equal. */
export const isDeepEqual = (a: unknown, b: unknown): boolean => {
  if (typeof a !== "object" || a === null || typeof b !== "object" || b === null)
    return Object.is(a, b) && typeof a !== "function";
  if (Array.isArray(a))
    return (
      Array.isArray(b) && a.length === b.length && a.every((item, i) => isDeepEqual(item, b[i]))
    );
  if (!isPlainObject(a) || !isPlainObject(b)) return false;
  const names = Object.keys(a);
  if (names.length !== Object.keys(b).length) return false;
  for (const name of names) {
    if (!Object.hasOwn(b, name)) return false;
    if (!isDeepEqual((a as Record<string, unknown>)[name], (b as Record<string, unknown>)[name]))
      return false;
  }
  return true;
};

const isPlainObject = (object: object): boolean => {
  const prototype = Object.getPrototypeOf(object);
  return prototype === Object.prototype || prototype === null;
};

class NotPlainDataError extends TypeError {
  readonly kind: string;
  readonly path: readonly (string | number)[];

  constructor(kind: string, path: readonly (string | number)[]) {
    const where = path.length === 0 ? "The value" : path.join(".");
    super(
      `${where} is ${kind}, which is not plain data; use objects, arrays, strings, numbers, booleans and null`,
    );
    this.kind = kind;
    this.path = path;
  }
}

const notPlainDataError = (value: unknown): NotPlainDataError =>
  new NotPlainDataError(
    typeof value === "object"
      ? `a ${value?.constructor?.name ?? "non-plain object"}`
      : `a ${typeof value}`,
    [],
  );

const frozen = new WeakSet<object>();

/** Freezes a value recursively. Parts that this function has already frozen are skipped. */
export const deepFreeze = <T>(value: T): T => {
  if (typeof value !== "object" || value === null || frozen.has(value)) return value;
  frozen.add(value);
  Object.freeze(value);
  for (const part of Object.values(value)) deepFreeze(part);
  return value;
};
