import { SpecError } from "../../../specs/language/spec-error.ts";
import { domainOf } from "./domain-of.ts";
import type { Arguments, Loose } from "./model.ts";

/** Every choice of parameters that range over domains, in declared order. */
export const choicesOf = (place: string, params: Loose): readonly Arguments[] => {
  let rows: Arguments[] = [{}];
  for (const [name, given] of Object.entries<Loose>(params)) {
    const domain = domainOf(`${place}: parameter ${name}`, given);
    if (domain === undefined)
      throw new SpecError(
        `${place}: parameter ${name} has no domain. Give it one: ids, range, oneOf, boolean, subsets or an array of values.`,
      );
    rows = rows.flatMap((row) => domain.values.map((value) => ({ ...row, [name]: value })));
  }
  return rows.map((row) => Object.freeze(row));
};
