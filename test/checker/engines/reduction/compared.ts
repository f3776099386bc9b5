import { createCompiledSearch } from "../../../../checker/engines/compiled/compiled-search.ts";
import { createReducedSearch } from "../../../../checker/engines/reduction/reduced-search.ts";
import type { Model } from "../../../../checker/model/definition/model.ts";
import type { Search } from "../../../../checker/search/search.ts";
import { ended, PACES, UNLIMITED } from "../compiled/summary.ts";

/** The result of a reduced search that met a cut step which does not fit the types. */
export const REFUSED = "refused";

/** What a reduction must keep, when every property is decided. Of several errors either may come first. */
const kept = (search: Search, states: number) => {
  const limits = { ...UNLIMITED, states };
  let came = ended(search, limits);
  for (; came === "violated"; came = ended(search, limits)) search.continueAfterViolation();
  if (came.includes("which partial order reduction needs")) return REFUSED;
  if (came !== "exhausted") return came.split(":")[0];
  const { valuesNeverSeen, variablesNeverChanged, mappingsNeverChanged } = search.coverage();
  const never = (counts: Search["cut"]) => Object.keys(counts).filter((name) => counts[name] === 0);
  return {
    violated: search.findings.map(({ property }) => property).sort(),
    witnessed: [...search.witnessed.keys()].sort(),
    never: [
      never(search.taken),
      never(search.cut),
      valuesNeverSeen,
      variablesNeverChanged,
      mappingsNeverChanged,
    ],
  };
};

/** Both searches of a model; undefined if there is no proof, or the full search is too large. */
export const compared = (model: Model, states: number, mostRuns?: number) => {
  const { search, reduction } = createReducedSearch(model, {}, mostRuns);
  if (reduction().unused !== undefined) return undefined;
  const whole = createCompiledSearch(model, PACES["never compared"]);
  const full = kept(whole, states);
  if (full === "states") return undefined;
  return {
    full,
    reduced: kept(search, states),
    hasCuts: Object.values(whole.cut).some((count) => count > 0),
    states: [whole.states, search.states],
    ...reduction(),
  };
};
