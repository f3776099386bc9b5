import type { Obligation } from "../../../specs/language/property.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { requireSync } from "../../../specs/language/synchronous.ts";
import { blamed } from "../semantics/blamed.ts";
import { domainOf } from "./domain-of.ts";
import type { Liveness, Loose } from "./model.ts";

type Choice = NonNullable<Liveness["choice"]>;

/** A liveness property, once for each value that `forEach` gives it. */
export const livenessOf = (
  place: string,
  name: string,
  property: Loose,
  choice: Choice = [],
): readonly Liveness[] => {
  const {
    domain,
    promised,
  }: { domain?: Loose; promised?: (value: unknown) => (state: Loose) => Obligation } = property;
  if (promised === undefined)
    return [{ name, of: property, ...(choice.length === 0 ? {} : { choice }) }];
  const over = domainOf(place, domain);
  if (over === undefined || typeof promised !== "function")
    throw new SpecError(
      `${place}: expected forEach(a domain, (value) => leadsTo(...)), for example forEach(Node, (n) => ...).`,
    );
  return over.values.flatMap((value) => {
    const one = blamed(
      () => place,
      "function",
      () => requireSync(promised(value), "the function given to forEach"),
    );
    if (typeof one !== "function")
      throw new SpecError(
        `${place}: the function given to forEach returned no property. Return leadsTo(...), eventually(...) or the like.`,
      );
    return livenessOf(place, name, one, [...choice, { domain: over.domain, value }]);
  });
};
