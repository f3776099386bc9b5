import { SpecError } from "../../../specs/language/spec-error.ts";
import { formatNonBooleanError } from "../../../specs/language/truth.ts";
import { callSpec } from "./blamed.ts";

/** What a predicate says: true or false, or else a SpecError that begins with the place. */
export const evaluatePredicate = (
  place: string,
  predicate: () => unknown,
  states?: readonly unknown[],
): boolean => {
  const answer = callSpec(() => place, "predicate", predicate, states);
  if (answer === true || answer === false) return answer;
  throw new SpecError(formatNonBooleanError(place, answer));
};
