import { createDomain, type Domain, formatTypeName } from "./domain.ts";
import { internArray } from "./intern.ts";
import { SpecError } from "./spec-error.ts";

const listSubsets = <V>(of: Domain<V>): (readonly V[])[] => {
  if (of.size > 16)
    throw new SpecError(
      `subsets of ${formatTypeName(of)}: ${of.size} members have too many subsets; at most 16 members are allowed`,
    );
  let subsets: V[][] = [[]];
  for (const value of of.values) subsets = [...subsets, ...subsets.map((subset) => [...subset, value])];
  return subsets.map(internArray);
};

const createSubsetMembers = <V>(of: Domain<V>) => ({
  of,
  nameOf: (subset: readonly V[]) => `[${subset.map(of.nameOf).join(", ")}]`,
});

/** Every subset of the domain, each as an array. */
export const subsets = <V>(of: Domain<V>): Domain<readonly V[]> =>
  createDomain("subsets", `subsets(${formatTypeName(of)})`, listSubsets(of), createSubsetMembers(of));

/**
 * Every subset of more than half of the members, each as an array. The larger ones are included: of three nodes, the three pairs and
 * all three together. Any two majorities have a member in common.
 */
export const majorities = <V>(of: Domain<V>): Domain<readonly V[]> =>
  createDomain(
    "subsets",
    `majorities(${formatTypeName(of)})`,
    listSubsets(of).filter((subset) => subset.length * 2 > of.size),
    createSubsetMembers(of),
  );

/** Every subset of exactly `size` members, each as an array. */
export const subsetsOfSize = <V>(of: Domain<V>, size: number): Domain<readonly V[]> =>
  createDomain(
    "subsets",
    `subsetsOfSize(${formatTypeName(of)}, ${size})`,
    listSubsets(of).filter((subset) => subset.length === size),
    createSubsetMembers(of),
  );
