import { suggestion } from "../../../specs/language/nearest.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { quoteForShell } from "../paths.ts";
import { instantiateWithConstants } from "./custom-constants.ts";
import { type AnyInstance, type AnyMutant, isMutant, listExportMembers } from "./module-exports.ts";
import { matchesName, type ResolvedTarget, resolveTargets } from "./resolve-targets.ts";
import type { TargetSources } from "./target-sources.ts";

export interface TargetQuery {
  /** None: all of the catalogue. */
  readonly targets: readonly string[];
  readonly constants?: unknown;
  readonly mutant?: string;
}

/** What a check is asked to take: instances, or the mutants of a name in their place. Each stands once, in the order asked for. */
export const findTargets = async (
  { targets, constants, mutant }: TargetQuery,
  places: TargetSources,
): Promise<AnyInstance[]> => {
  if (constants !== undefined && mutant !== undefined) {
    throw new SpecError(
      "--constants and --mutant cannot be combined: a mutant has the constants of its base instance. Make a mutant of an instance with these constants",
    );
  }
  if (constants !== undefined && targets.length === 0) {
    throw new SpecError(
      "--constants needs a target: a protocol, protocol/instance or path/to/spec.ts#export",
    );
  }
  const found = await resolveTargets(targets, places);
  if (mutant !== undefined) return selectMutantsByName(mutant, found);
  if (constants !== undefined)
    return found.map((place) => instantiateWithConstants(place, constants, places.notify));
  const instances = [...new Set(found.flatMap(selectInstances))];
  if (instances.length === 0) {
    throw new SpecError(
      `there is no default instance in ${found.map(({ text }) => text).join(", ")}. Name a file to take all of its instances`,
    );
  }
  return instances;
};

/** The mutants of the targets: of a module all, of an instance those that were made from it. */
export const findMutants = async (
  targets: readonly string[],
  places: TargetSources,
): Promise<AnyMutant[]> => [
  ...new Set((await resolveTargets(targets, places)).flatMap(selectMutants)),
];

const selectInstances = (place: ResolvedTarget): AnyInstance[] => {
  const { text, exports, name, isFile: everything } = place;
  if (name !== undefined) return selectInstancesByName(place, name);
  const all = [...exports.instances.values()];
  const taken = everything ? all : all.filter((instance) => instance.options.default !== false);
  if (taken.length > 0) return requireUniqueNames(place, taken);
  if (place.isDiscovered) return [];
  if (all.length > 0)
    throw new SpecError(`${text} has no default instance; name one of ${formatTargetNames(place)}`);
  const specs = [...exports.functions.keys()].map(
    (exported) => `${quoteForShell(`${text}#${exported}`)} --constants '{...}'`,
  );
  throw new SpecError(
    `${text} exports no instance; ${specs.length > 0 ? `give a spec its constants: ${specs.join(", or ")}` : "make one with instance(spec, constants)"}`,
  );
};

/** Two that go by one name would be told apart by nobody, and the one's run be saved over the other's. */
const requireUniqueNames = (
  { text, exports }: ResolvedTarget,
  taken: readonly AnyInstance[],
): AnyInstance[] => {
  const twice = taken.find(
    ({ target }, i) => taken.findIndex((other) => other.target === target) !== i,
  );
  if (twice === undefined) return [...taken];
  const names = [...exports.instances]
    .filter(([, { target }]) => target === twice.target)
    .map(([exported]) => exported);
  throw new SpecError(
    `${text} exports ${names.length} instances with the same name ${twice.target}: ${names.join(", ")}. Give each its own: instance(spec, constants, { name: "..." })`,
  );
};

/** One instance, or all that are in the exported array or object of this name. */
const selectInstancesByName = (place: ResolvedTarget, name: string): AnyInstance[] => {
  const { text, exports } = place;
  const found = [...exports.instances].find(([exported, instance]) =>
    matchesName(name, exported, instance),
  );
  // A mutant is meant only by whoever writes down the very export.
  // `#0` is short for `#default[0]`, in a module whose default export is an array.
  const instance = found?.[1] ?? exports.names.get(name) ?? exports.names.get(`default[${name}]`);
  if (instance !== undefined) return [instance];
  const members = listExportMembers(exports, name);
  const instances = members.filter((member) => !isMutant(member));
  if (members.length > 0)
    return instances.length > 0 ? requireUniqueNames(place, instances) : members;
  if (exports.functions.has(name))
    throw new SpecError(
      `${text}#${name} is a spec function and needs constants: --constants '{...}'`,
    );
  const known = place.isFile
    ? [...exports.instances.keys(), ...exports.mutants.keys(), ...exports.functions.keys()]
    : [...exports.instances.values()].map((each) => each.name);
  throw new SpecError(
    `${text} has no "${name}"; ${suggestion(name, known, place.isFile ? "exports" : "instances")}`,
  );
};

const selectMutants = (place: ResolvedTarget): AnyMutant[] => {
  const { exports, name } = place;
  if (name === undefined) return [...exports.mutants.values()];
  const named = [...exports.mutants]
    .filter(([exported, mutant]) => matchesName(name, exported, mutant))
    .map(([, mutant]) => mutant);
  if (named.length > 0) return named;
  const bases = selectInstancesByName(place, name);
  const contained = [...bases, ...listExportMembers(exports, name)];
  const targets = bases.filter((base) => !isMutant(base)).map(({ target }) => target);
  return [...exports.mutants.values()].filter(
    (mutant) => targets.includes(mutant.target) || contained.includes(mutant),
  );
};

/** By their mistake, or else by the name under which they are exported. */
const selectMutantsByName = (name: string, found: readonly ResolvedTarget[]): AnyMutant[] => {
  const all = [...new Set(found.flatMap(selectMutants))];
  const taken = all.filter(({ mutant }) => mutant === name);
  if (taken.length > 0) return taken;
  const exported = all.filter((mutant) =>
    found.some(({ exports }) => exports.mutants.get(name) === mutant),
  );
  if (exported.length > 0) return exported;
  throw new SpecError(
    `unknown mutant "${name}"; ${suggestion(
      name,
      all.map(({ mutant }) => `"${mutant}"`),
      "mutants",
    )}`,
  );
};

const formatTargetNames = ({ exports }: ResolvedTarget): string =>
  [...exports.instances.values()].map((instance) => instance.target).join(", ");
