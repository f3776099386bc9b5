// Rejects misspelled members at run time. A spec may run without a type check, and would then ignore them silently.
import { suggestion } from "./nearest.ts";
import { SpecError } from "./spec-error.ts";

/** Lists the names of T's members. The call does not compile if one is missing or unknown. */
export const listMembers = <T>(members: Readonly<Record<keyof T, true>>): readonly string[] => Object.keys(members);

/**
 * Throws a SpecError for the first unknown member. `internal` members are set by the language, so messages do not suggest them.
 */
export const rejectUnknownMembers = (
  location: string,
  object: unknown,
  known: readonly string[],
  internal: readonly string[] = [],
): void => {
  if (typeof object !== "object" || object === null) return;
  const unknown = Object.keys(object).find((name) => !known.includes(name) && !internal.includes(name));
  if (unknown === undefined) return;
  throw new SpecError(`${location}: unknown member "${unknown}"; ${suggestion(unknown, known, "members")}`);
};
