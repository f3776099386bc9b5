import type { Obligation } from "../../../specs/language/property.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { requireSync } from "../../../specs/language/synchronous.ts";
import { callSpec } from "../semantics/blamed.ts";
import { resolveDomain } from "./domain-of.ts";
import type { LivenessProperty, Untyped } from "./model.ts";

type ForEachChoice = NonNullable<LivenessProperty["choice"]>;

/** A liveness property, once for each value that `forEach` gives it. */
export const buildLiveness = (
  place: string,
  name: string,
  property: Untyped,
  choice: ForEachChoice = [],
): readonly LivenessProperty[] => {
  const {
    domain,
    promised,
  }: { domain?: Untyped; promised?: (value: unknown) => (state: Untyped) => Obligation } = property;
  if (promised === undefined)
    return [{ name, of: property, ...(choice.length === 0 ? {} : { choice }) }];
  const over = resolveDomain(place, domain);
  if (over === undefined || typeof promised !== "function")
    throw new SpecError(
      `${place}: expected forEach(a domain, (value) => leadsTo(...)), for example forEach(Node, (n) => ...).`,
    );
  return over.values.flatMap((value) => {
    const one = callSpec(
      () => place,
      "function",
      () => requireSync(promised(value), "the function given to forEach"),
    );
    if (typeof one !== "function")
      throw new SpecError(
        `${place}: the function given to forEach returned no property. Return leadsTo(...), eventually(...) or the like.`,
      );
    return buildLiveness(place, name, one, [...choice, { domain: over.domain, value }]);
  });
};
