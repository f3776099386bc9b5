import { suggestion } from "../../../specs/language/nearest.ts";
import type { Obligation } from "../../../specs/language/property.ts";
import type { AnySpec } from "../../../specs/language/spec.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { requireSync } from "../../../specs/language/synchronous.ts";
import { callSpec } from "../call-spec.ts";
import type { Untyped } from "../schema/schema.ts";
import type { LivenessProperty, Model } from "./model.ts";
import { resolveDomain } from "./parameter-domains.ts";

type ForEachChoice = NonNullable<LivenessProperty["choice"]>;

/** A liveness property, once for each value that `forEach` gives it. */
export const buildLiveness = (
  place: string,
  name: string,
  property: Untyped,
  toModelValue: (value: unknown) => unknown,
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
  return over.values.map(toModelValue).flatMap((value) => {
    const one = callSpec(
      () => place,
      "function",
      () => requireSync(promised(value), "the function given to forEach"),
    );
    if (typeof one !== "function")
      throw new SpecError(
        `${place}: the function given to forEach returned no property. Return leadsTo(...), eventually(...) or the like.`,
      );
    return buildLiveness(place, name, one, toModelValue, [
      ...choice,
      { domain: over.domain, value },
    ]);
  });
};

/** The name by which a search that looks for deadlocks alone is asked for. */
export const DEADLOCK = "deadlock";

type Properties = Pick<Model, "invariants" | "steps" | "witnesses" | "refinements" | "liveness">;
const PROPERTY_SECTIONS = ["invariants", "steps", "witnesses", "refines", "liveness"] as const;
type PropertyEntries = readonly (readonly [name: string, property: Untyped])[];

/** The spec's properties of each kind, without the optional ones that these constants leave out; of those, the selected. */
export const buildProperties = (
  spec: AnySpec,
  selected: readonly string[] | undefined,
  toModelValue = (value: unknown): unknown => value,
): Properties => {
  const { held, leftOut } = collectDeclaredProperties(spec);
  const known = [...Object.values(held).flatMap((kind) => kind.map(([name]) => name)), DEADLOCK];
  for (const name of selected ?? []) {
    if (leftOut.includes(name))
      throw new SpecError(
        `${spec.name}: with these constants, the property "${name}" is left out.`,
      );
    if (!known.includes(name))
      throw new SpecError(
        `${spec.name}: unknown property "${name}"; ${suggestion(name, known, "properties")}`,
      );
  }
  const chosen = (kind: (typeof PROPERTY_SECTIONS)[number]) =>
    held[kind].filter(([name]) => selected === undefined || selected.includes(name));
  return {
    invariants: chosen("invariants").map(([name, holds]) => ({
      name,
      holds,
      ...(holds.premise ? { premise: holds.premise } : {}),
    })),
    steps: chosen("steps").map(([name, holds]) => ({ name, holds })),
    witnesses: chosen("witnesses").map(([name, holds]) => ({ name, holds })),
    refinements: chosen("refines").map(([name, mapping]) => buildRefinement(spec, name, mapping)),
    liveness: chosen("liveness").flatMap(([name, property]) =>
      buildLiveness(`${spec.name}.liveness.${name}`, name, property, toModelValue),
    ),
  };
};

const collectDeclaredProperties = (spec: AnySpec) => {
  const held = { invariants: [], steps: [], witnesses: [], refines: [], liveness: [] } as Record<
    (typeof PROPERTY_SECTIONS)[number],
    PropertyEntries
  >;
  const leftOut: string[] = [];
  const seen = new Map<string, string>([[DEADLOCK, "by the checker"]]);
  for (const kind of PROPERTY_SECTIONS) {
    const named = Object.entries<Untyped>(spec[kind] ?? {});
    for (const [name, property] of named) {
      const place = `${spec.name}.${kind}.${name}`;
      if (typeof property !== "function")
        throw new SpecError(`${place}: expected a function that returns true or false.`);
      const other = seen.get(name);
      if (other)
        throw new SpecError(`${place}: the name is already used ${other}. Choose another one.`);
      seen.set(name, `by ${kind}.${name}`);
      if (property.when === false) leftOut.push(name);
    }
    held[kind] = named.filter(([, property]) => property.when !== false);
  }
  return { held, leftOut };
};

const buildRefinement = (
  spec: AnySpec,
  name: string,
  property: Untyped,
): Properties["refinements"][number] => {
  if (property.of?.kind !== "instance" || typeof property.mapping !== "function") {
    throw new SpecError(
      `${spec.name}.refines.${name} is no refinement. Write refinement(an instance, a mapping of the state).`,
    );
  }
  return { name, of: property.of, mapping: property.mapping };
};
