import type { Model } from "../definition/model.ts";
import { listRefinements } from "../definition/model.ts";
import { formatScalar } from "../schema/format.ts";
import { RefinementCheck } from "../semantics/refinement-check.ts";
import { listLeaves, type StateLeaf } from "../state/leaves.ts";
import type { PlainState } from "../state/plain-state.ts";
import { getValueKey } from "../state/state-key.ts";
import { listSwaps } from "./permutation.ts";
import { permuteState } from "./permute.ts";

/** The refinements that map all states to one, given those that map all representatives to one and any one of these. */
export const findConstantMappings = (
  model: Model,
  amongRepresentatives: readonly string[],
  one: PlainState,
): readonly string[] => {
  const images = listSwaps(model.symmetric).map(({ permutation }) =>
    permuteState(model.variables, one, permutation),
  );
  return listRefinements(model)
    .filter(({ name }) => amongRepresentatives.includes(name))
    .map((refinement) => new RefinementCheck(model, refinement))
    .filter((check) =>
      images.every((image) => check.getAbstractKey(image) === check.getAbstractKey(one)),
    )
    .map(({ name }) => name);
};

/**
 * The parts of the state that have one value in all states, by their paths, given those that have one in all representatives and
 * any one of these: ids that lead to such a part are exchanged, and so are those in it, in some other state of the orbit.
 */
export const findConstantLeaves = (
  { variables, symmetric }: Model,
  amongRepresentatives: readonly string[],
  one: PlainState,
): readonly string[] => {
  const images = listSwaps(symmetric).map(({ permutation }) =>
    permuteState(variables, one, permutation),
  );
  const valueIn = ({ schema, read }: StateLeaf, state: PlainState) =>
    getValueKey(schema, read(state));
  const changes = (leaf: StateLeaf): boolean =>
    !amongRepresentatives.includes(leaf.path) ||
    images.some((image) => valueIn(leaf, image) !== valueIn(leaf, one));
  /** What exchanging ids that lead there leads to. */
  const orbitOf = ({ group, keys }: StateLeaf): string =>
    `${group} ${keys.map(([domain, key]) => (symmetric.includes(domain) ? "" : formatScalar(domain, key))).join()}`;
  const leaves = listLeaves(variables);
  const changed = new Set(leaves.filter(changes).map(orbitOf));
  return leaves.filter((leaf) => !changed.has(orbitOf(leaf))).map(({ path }) => path);
};
