import { ignorePromise } from "./synchronous.ts";

/** A mistake inside a predicate. Whoever called the predicate adds its place, and makes a SpecError of it. */
export class PredicateError extends Error {
  override name = "SpecError";
}

/** The answer of a predicate, which must be true or false: a function that was never called, for example, would always pass. */
export const requireBoolean = (asked: string, answer: unknown): boolean => {
  if (answer === true || answer === false) return answer;
  throw new PredicateError(formatNonBooleanError(asked, answer));
};

export const formatNonBooleanError = (asked: string, answer: unknown): string =>
  `${asked} returned ${describeResult(answer)}. A predicate must return true or false.`;

const describeResult = (answer: unknown): string => {
  if (answer === undefined) return "nothing";
  if (typeof answer === "function") return "a function";
  if (typeof answer === "string") return JSON.stringify(answer);
  if (typeof answer !== "object" || answer === null) return String(answer);
  if (ignorePromise(answer)) return "a promise";
  return Array.isArray(answer) ? "an array" : "an object";
};
