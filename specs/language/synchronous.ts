// Rejects promises from callbacks that must be synchronous. An ignored promise is truthy and has no fields, so it would often
// pass a check that never ran.
import { SpecError } from "./spec-error.ts";

/**
 * Returns the result of a callback unchanged. `callback` names it in the error.
 * @throws SpecError if the result is a promise or an async iterator.
 */
export const requireSync = <T>(result: T, callback: string): T => {
  if (typeof result !== "object" || result === null) return result;
  if (ignorePromise(result))
    throw new SpecError(`${callback} returned a promise, but it must be synchronous. Remove async and await.`);
  if (Symbol.asyncIterator in result && !(Symbol.iterator in result))
    throw new SpecError(`${callback} returned an async iterator, but it must be synchronous. Remove async and await.`);
  return result;
};

/** Whether the value is a promise. If so, its rejection is ignored, since the caller is about to report a clearer error. */
export const ignorePromise = (value: unknown): boolean => {
  if (typeof value !== "object" || value === null || !("then" in value) || typeof value.then !== "function") return false;
  value.then(undefined, () => {});
  return true;
};

/** Wraps a callback so that it throws instead of returning a promise. */
export const synchronous =
  <Args extends unknown[], Result>(callback: (...args: Args) => Result, name: string): ((...args: Args) => Result) =>
  (...args) =>
    requireSync(callback(...args), name);
