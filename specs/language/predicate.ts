// Ensures that a predicate returns a boolean. A truthy result, such as a function that was never called, would always pass.
import { ignorePromise } from "./synchronous.ts";

/** An error inside a predicate. The checker adds the predicate's location and rethrows it as a SpecError. */
export class PredicateError extends Error {
  override name = "SpecError";
}

/** Returns the result if it is a boolean, and throws otherwise. `subject` names the predicate in the error. */
export const requireBoolean = (subject: string, result: unknown): boolean => {
  if (result === true || result === false) return result;
  throw new PredicateError(formatNonBooleanError(subject, result));
};

export const formatNonBooleanError = (subject: string, result: unknown): string =>
  `${subject} returned ${describeResult(result)}. A predicate must return true or false.`;

const describeResult = (result: unknown): string => {
  if (result === undefined) return "nothing";
  if (typeof result === "function") return "a function";
  if (typeof result === "string") return JSON.stringify(result);
  if (typeof result !== "object" || result === null) return String(result);
  if (ignorePromise(result)) return "a promise";
  return Array.isArray(result) ? "an array" : "an object";
};
