import { type Domain, domain, titleOf } from "./domain.ts";
import { internArray } from "./intern.ts";
import { SpecError } from "./spec-error.ts";

const allSubsets = <V>(of: Domain<V>): (readonly V[])[] => {
  if (of.size > 16)
    throw new SpecError(`subsets of ${titleOf(of)}: ${of.size} members have too many subsets; at most 16 members are allowed`);
  let subsets: V[][] = [[]];
  for (const value of of.values) subsets = [...subsets, ...subsets.map((subset) => [...subset, value])];
  return subsets.map(internArray);
};

const moreOf = <V>(of: Domain<V>) => ({
  of,
  nameOf: (subset: readonly V[]) => `[${subset.map(of.nameOf).join(", ")}]`,
});

/** Every subset of the domain, each as an array. */
export const subsets = <V>(of: Domain<V>): Domain<readonly V[]> =>
  domain("subsets", `subsets(${titleOf(of)})`, allSubsets(of), moreOf(of));

/**
 * Every subset of more than half of the members, each as an array. The larger ones are included: of three nodes, the three pairs and
 * all three together. Any two majorities have a member in common.
 */
export const majorities = <V>(of: Domain<V>): Domain<readonly V[]> =>
  domain(
    "subsets",
    `majorities(${titleOf(of)})`,
    allSubsets(of).filter((subset) => subset.length * 2 > of.size),
    moreOf(of),
  );

/** Every subset of exactly `size` members, each as an array. */
export const subsetsOfSize = <V>(of: Domain<V>, size: number): Domain<readonly V[]> =>
  domain(
    "subsets",
    `subsetsOfSize(${titleOf(of)}, ${size})`,
    allSubsets(of).filter((subset) => subset.length === size),
    moreOf(of),
  );
