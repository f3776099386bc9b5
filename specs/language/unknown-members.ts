import { suggestion } from "./nearest.ts";
import { SpecError } from "./spec-error.ts";

/** The names of T's members. It does not compile if one is missing or unknown. */
export const listMembers = <T>(members: Readonly<Record<keyof T, true>>): readonly string[] => Object.keys(members);

/**
 * Refuses unknown members. The types do so, too, but a spec also runs without a type check, and a property under a misspelt name would
 * be ignored. `own` members are set by the language itself, so messages do not mention them.
 */
export const rejectUnknownMembers = (
  place: string,
  given: unknown,
  known: readonly string[],
  own: readonly string[] = [],
): void => {
  if (typeof given !== "object" || given === null) return;
  const stranger = Object.keys(given).find((name) => !known.includes(name) && !own.includes(name));
  if (stranger === undefined) return;
  throw new SpecError(`${place}: unknown member "${stranger}"; ${suggestion(stranger, known, "members")}`);
};
