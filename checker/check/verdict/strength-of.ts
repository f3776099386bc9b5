import type { Model } from "../../model/definition/model.ts";
import type { PlainState } from "../../model/state/plain-state.ts";
import { findConstantLeaves, findConstantMappings } from "../../model/symmetry/never-changed.ts";
import type { Strength } from "../../result.ts";
import type { SearchCoverage, SearchSummary } from "../../search/search.ts";

/** How much an exhausted search says, and its liveness. */
export const measureStrength = (
  model: Model,
  search: SearchSummary,
  unledTo: readonly string[],
): Strength => {
  const coverage = search.coverage();
  return {
    actionsNeverTaken: Object.entries(search.taken)
      .filter(([, times]) => times === 0)
      .map(([name]) => name),
    ...coverage,
    premisesNeverHeld: [...coverage.premisesNeverHeld, ...unledTo],
    ...(model.symmetric.length > 0 ? adjustForSymmetry(model, coverage, search.stateAt(0)) : {}),
    witnesses: Object.fromEntries(
      [...search.witnessed].map(([name, { depth }]) => [name, depth - 1]),
    ),
  };
};

const adjustForSymmetry = (
  model: Model,
  coverage: SearchCoverage,
  one: PlainState,
): Partial<Strength> => ({
  variablesNeverChanged: findConstantLeaves(model, coverage.variablesNeverChanged, one),
  mappingsNeverChanged: findConstantMappings(model, coverage.mappingsNeverChanged, one),
});
