import { SpecError } from "../../../specs/language/spec-error.ts";
import { resolveDomain } from "./domain-of.ts";
import type { Arguments, Untyped } from "./model.ts";

/** Every choice of parameters that range over domains, in declared order. */
export const listArgumentChoices = (place: string, params: Untyped): readonly Arguments[] => {
  let rows: Arguments[] = [{}];
  for (const [name, given] of Object.entries<Untyped>(params)) {
    const domain = resolveDomain(`${place}: parameter ${name}`, given);
    if (domain === undefined)
      throw new SpecError(
        `${place}: parameter ${name} has no domain. Give it one: ids, range, oneOf, boolean, subsets or an array of values.`,
      );
    rows = rows.flatMap((row) => domain.values.map((value) => ({ ...row, [name]: value })));
  }
  return rows.map((row) => Object.freeze(row));
};
