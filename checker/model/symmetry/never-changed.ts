import { type Leaf, leavesOf } from "../definition/leaves.ts";
import type { Model } from "../definition/model.ts";
import { refinementsOf } from "../definition/predicates.ts";
import { keyOfValue } from "../semantics/key-of.ts";
import type { PlainState } from "../semantics/plain.ts";
import { RefinementCheck } from "../semantics/refinement-check.ts";
import { nameOf } from "../semantics/show.ts";
import { exchangesOf } from "./exchange.ts";
import { permuted } from "./permuted-state.ts";

/** The refinements that map all states to one, given those that map all representatives to one and any one of these. */
export const mappingsNeverChanged = (
  model: Model,
  amongRepresentatives: readonly string[],
  one: PlainState,
): readonly string[] => {
  const images = exchangesOf(model.symmetric).map(({ permutation }) =>
    permuted(model.variables, one, permutation),
  );
  return refinementsOf(model)
    .filter(({ name }) => amongRepresentatives.includes(name))
    .map((refinement) => new RefinementCheck(model, refinement))
    .filter((check) => images.every((image) => check.keyOfImage(image) === check.keyOfImage(one)))
    .map(({ name }) => name);
};

/**
 * The parts of the state that have one value in all states, by their paths, given those that have one in all representatives and
 * any one of these: ids that lead to such a part are exchanged, and so are those in it, in some other state of the orbit.
 */
export const neverChanged = (
  { variables, symmetric }: Model,
  amongRepresentatives: readonly string[],
  one: PlainState,
): readonly string[] => {
  const images = exchangesOf(symmetric).map(({ permutation }) =>
    permuted(variables, one, permutation),
  );
  const valueIn = ({ schema, read }: Leaf, state: PlainState) => keyOfValue(schema, read(state));
  const changes = (leaf: Leaf): boolean =>
    !amongRepresentatives.includes(leaf.path) ||
    images.some((image) => valueIn(leaf, image) !== valueIn(leaf, one));
  /** What exchanging ids that lead there leads to. */
  const orbitOf = ({ group, keys }: Leaf): string =>
    `${group} ${keys.map(([domain, key]) => (symmetric.includes(domain) ? "" : nameOf(domain, key))).join()}`;
  const leaves = leavesOf(variables);
  const changed = new Set(leaves.filter(changes).map(orbitOf));
  return leaves.filter((leaf) => !changed.has(orbitOf(leaf))).map(({ path }) => path);
};
