// Builds the instance to follow from constants in which a list of names stands for a number of ids.
import { type AnySpec, type Instance, instance } from "../../specs/language/index.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { getFollowedModel } from "../conform/followed-model.ts";
import { listIdDomains } from "../model/audit/id-types.ts";
import { memoizeByObject } from "../model/schema/memoize.ts";
import type { Untyped } from "../model/schema/schema.ts";
import type { NamesByDomain } from "./id-names.ts";

type Constants = Readonly<Record<string, Untyped>>;
type SpecFunction = ((constants: Untyped) => AnySpec) & { readonly followDefaults?: Constants };

export interface NamedInstance {
  readonly instance: Instance<AnySpec>;
  readonly names: NamesByDomain;
  readonly usesDefaults: boolean;
}

/** A scenario asks for the same instance in each of its runs. */
const getCache = memoizeByObject((_: SpecFunction) => new Map<string, NamedInstance>());
/** Tests that make up new names for each run must not fill the memory. */
const MAX_CACHED = 16;

export const instantiate = (specOf: SpecFunction, given: Constants = {}): NamedInstance => {
  const cache = getCache(specOf);
  const key = JSON.stringify(given);
  if (!cache.has(key)) {
    if (cache.size === MAX_CACHED) cache.clear();
    const defaults = Object.entries(specOf.followDefaults ?? {}).filter(
      ([name]) => given[name] === undefined,
    );
    const built = buildWithNames(specOf, {
      ...structuredClone(given),
      ...Object.fromEntries(defaults),
    });
    cache.set(key, { ...built, usesDefaults: defaults.length > 0 });
  }
  return cache.get(key)!;
};

/**
 * A list of strings can also be an ordinary constant. Only `ids` rejects one, so this replaces as
 * few lists by their lengths as the spec needs.
 */
const buildWithNames = (
  specOf: SpecFunction,
  constants: Constants,
): Omit<NamedInstance, "usesDefaults"> => {
  const lists = Object.keys(constants).filter((key) => isListOfStrings(constants[key]));
  let failure: unknown;
  for (const keys of listSubsets(lists)) {
    const sizes = Object.fromEntries(keys.map((key) => [key, constants[key].length]));
    const options = keys.length > 0 ? { name: Object.values(sizes).join("-") } : {};
    let built: Instance<AnySpec>;
    try {
      built = instance(specOf, { ...constants, ...sizes }, options);
    } catch (error) {
      failure = error;
      continue;
    }
    const names = keys.flatMap((key) =>
      findDomains(specOf, built, key).map((title) => [title, constants[key]]),
    );
    return { instance: built, names: Object.fromEntries(names) };
  }
  throw failure;
};

const isListOfStrings = (value: unknown): boolean =>
  Array.isArray(value) && value.every((item) => typeof item === "string");

/** Each subset comes before its supersets. */
const listSubsets = (keys: readonly string[]): string[][] =>
  keys.reduce<string[][]>(
    (subsets, key) => subsets.concat(subsets.map((subset) => [...subset, key])),
    [[]],
  );

/** Finds the domains whose size a constant sets. If several have that size, it sees which grow. */
const findDomains = (specOf: SpecFunction, built: Instance<AnySpec>, key: string): string[] => {
  const constants = built.constants as Constants;
  let titles = listDomainsOfSize(built, constants[key]);
  if (titles.length > 1) {
    const size = constants[key] + 1;
    const grown = listDomainsOfSize(instance(specOf, { ...constants, [key]: size }), size);
    titles = titles.filter((title) => grown.includes(title));
  }
  if (titles.length === 0)
    throw new SpecError(
      `the constant ${key} of ${built.spec.name} is not the size of a domain of ids, so it cannot be a list of names. Pass a number, and name ids with the option names.`,
    );
  return titles;
};

const listDomainsOfSize = (built: Instance<AnySpec>, size: number): string[] =>
  listIdDomains(getFollowedModel(built, false))
    .filter(({ values }) => values.length === size)
    .map(({ title }) => title);
