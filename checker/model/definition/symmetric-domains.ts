import type { Instance } from "../../../specs/language/instance.ts";
import type { AnySpec } from "../../../specs/language/spec.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { isScalar, listChildSchemas, type ScalarSchema, type Schema } from "../schema/schema.ts";
import { buildVariables } from "../schema/variables.ts";
import { listLivenessNames, type Model, type Refinement } from "./model.ts";

/**
 * The domains of a refined spec whose ids are exchanged together with those of the spec that refines it: they have the same
 * name. Throws a SpecError when the refined spec holds such ids and does not call them symmetric.
 */
export const matchSymmetricDomains = (
  { name, of }: Refinement,
  symmetric: Model["symmetric"],
  target: string,
): ReadonlyMap<ScalarSchema, ScalarSchema> => {
  const declared = (of.spec.symmetric ?? []) as unknown as readonly ScalarSchema[];
  const held = new Set(buildVariables(of.spec).flatMap(({ schema }) => listIdDomains(schema)));
  const refused = (title: string, why: string): never => {
    throw new SpecError(
      `${target}: ${name} cannot be decided with symmetry, since ${of.spec.name} ${why}. Write symmetric: [...] there if its ${title}s are alike, select the other properties by name, or leave symmetry off.`,
    );
  };
  const pairs: [ScalarSchema, ScalarSchema][] = [];
  for (const domain of held) {
    const here = symmetric.find(({ title }) => title === domain.title);
    if (here === undefined) continue;
    if (!declared.includes(domain))
      refused(domain.title, `does not call its ${domain.title}s symmetric`);
    if (domain.values.length !== here.values.length)
      refused(
        domain.title,
        `has ${domain.values.length} ${domain.title}s and not ${here.values.length}`,
      );
    pairs.push([here, domain]);
  }
  return new Map(pairs);
};

/** The domains of ids that occur in a type. */
const listIdDomains = (schema: Schema): ScalarSchema[] =>
  isScalar(schema) && schema.kind === "ids"
    ? [schema]
    : listChildSchemas(schema).flatMap(listIdDomains);

type SelectedProperties = Pick<Model, "refinements" | "liveness" | "fairRefinements">;

/** The domains whose ids are exchanged, if they are to be; what is not sound with that is refused. */
export const selectSymmetricDomains = (
  { spec, target }: Instance<AnySpec>,
  isAsked: boolean,
  promised: SelectedProperties,
): Model["symmetric"] => {
  const domains = (spec.symmetric ?? []) as unknown as readonly (ScalarSchema & {
    readonly ordered?: boolean;
  })[];
  for (const domain of domains) {
    if (domain?.kind !== "ids" || domain.ordered === true)
      throw new SpecError(
        `${spec.name}.symmetric: ${domain?.title ?? String(domain)} are no ids, or ordered ones. Name what ids(...) made.`,
      );
  }
  if (!isAsked) return [];
  if (domains.length === 0)
    throw new SpecError(
      `${spec.name} does not say which of its ids are symmetric: write symmetric: [...] in the spec, or leave symmetry off.`,
    );
  const unsound = listLivenessNames(promised);
  if (unsound.length > 0)
    throw new SpecError(
      `${target}: ${unsound.join(", ")} cannot be decided with symmetry: what happens at last tells apart what symmetry takes for one. Select the other properties by name, or leave symmetry off.`,
    );
  const symmetric = domains.filter(({ values }) => values.length > 1);
  for (const refinement of promised.refinements)
    matchSymmetricDomains(refinement, symmetric, target);
  return symmetric;
};
