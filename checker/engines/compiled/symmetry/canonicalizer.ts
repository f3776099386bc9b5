import type { ScalarSchema } from "../../../model/schema/schema.ts";
import type { Layout } from "../state/encoding/layout.ts";
import { GeneralCanonicalizer } from "./general-canonicalizer.ts";
import { SymmetricIds } from "./id-values.ts";
import { groupLeaves, type LeafGroup } from "./leaves.ts";
import { MAX_PLANNED_WORDS, planAllPermutations } from "./permuter.ts";
import { compileCanonicalizer, findColumns, type SortingPlan } from "./sorting-canonicalizer.ts";

/** Puts the representative in a state's place: the same for all states of an orbit, and one of them. */
export type Canonicalizer = (words: Int32Array) => void;

/** Beyond so many ids or words the code would be long, and beyond so many exchanges slow as well. */
const MAX_SORTED_IDS = 12;
const MAX_PERMUTATIONS = 24;

/** One made for these states where that is quick, and else the one that takes all. */
export const createCanonicalizer = (
  layout: Layout,
  domains: readonly ScalarSchema[],
): Canonicalizer => {
  const symmetric = new SymmetricIds(domains);
  const places = groupLeaves(layout, symmetric);
  const parts = planSorting(layout, places, symmetric);
  return parts === undefined
    ? bindGeneralCanonicalizer(layout, places, symmetric)
    : compileCanonicalizer(parts);
};

/** The one that takes all. */
export const createGeneralCanonicalizer = (
  layout: Layout,
  domains: readonly ScalarSchema[],
): Canonicalizer => {
  const symmetric = new SymmetricIds(domains);
  return bindGeneralCanonicalizer(layout, groupLeaves(layout, symmetric), symmetric);
};

const bindGeneralCanonicalizer = (
  layout: Layout,
  places: readonly LeafGroup[],
  symmetric: SymmetricIds,
): Canonicalizer => {
  const canonical = new GeneralCanonicalizer(layout, places, symmetric);
  return (words) => canonical.canonicalize(words);
};

/** Columns are sorted of the largest domain that allows it; all orders of the other ids must be few. */
const planSorting = (
  { words }: Layout,
  places: readonly LeafGroup[],
  symmetric: SymmetricIds,
): SortingPlan | undefined => {
  if (words > MAX_PLANNED_WORDS) return undefined;
  const sortable = symmetric.domains
    .filter(({ values }) => values.length <= MAX_SORTED_IDS)
    .toSorted((one, other) => other.values.length - one.values.length)
    .map((domain) => ({ domain, ...findColumns(places, symmetric, domain, true) }))
    .find(({ isSortable: isAll }) => isAll);
  const others = symmetric.domains.filter((domain) => domain !== sortable?.domain);
  if (others.reduce((ways, { values }) => ways * factorial(values.length), 1) > MAX_PERMUTATIONS)
    return undefined;
  const told = others.map((domain, i) => ({
    name: `e${i}_`,
    first: symmetric.first(domain)!,
    bits: findColumns(places, symmetric, domain, false).bits,
  }));
  return {
    words,
    sorted: sortable?.bits ?? [],
    permutations: planAllPermutations(places, symmetric, others),
    pruning: told,
  };
};

const factorial = (n: number): number => (n <= 1 ? 1 : n * factorial(n - 1));
