// All that a search tells, as data: what the two engines must tell alike.

import { createCompiledSearch } from "../../../../checker/engines/compiled/compiled-search.ts";
import type { Tuning } from "../../../../checker/engines/compiled/kernel/tuning.ts";
import { createReferenceSearch } from "../../../../checker/engines/reference/reference-search.ts";
import type { Model } from "../../../../checker/model/definition/model.ts";
import type { PlainState } from "../../../../checker/model/state/plain-state.ts";
import { getStateKey, hashStateKeys } from "../../../../checker/model/state/state-key.ts";
import type { Search } from "../../../../checker/search/search.ts";
import { isLarge } from "../../../large.ts";

export const UNLIMITED = { states: Number.POSITIVE_INFINITY, bytes: Number.POSITIVE_INFINITY };

/** Runs the search to its end, or to what it throws. */
export const ended = (search: Search, limits = UNLIMITED, slice = 1_000): string => {
  try {
    for (;;) {
      const came = search.advance(slice, limits);
      if (came !== "more") return came;
    }
  } catch (error) {
    return String(error);
  }
};

/** What a search that threw had counted until then is its own affair, and so is what it did about the state that found no room. */
export const summaryOf = (model: Model, search: Search, came: string) => {
  const run = (states: readonly PlainState[]) =>
    states.map((state) => getStateKey(model.variables, state));
  const { states, generated, depth, queue, cut, taken } = search;
  if (came.startsWith("SpecError"))
    return { came, failure: search.failure && run(search.failure.run()) };
  const { guardsAlwaysTrue, ...seen } = search.coverage();
  const stored = {
    came,
    states,
    depth,
    witnessed: Object.fromEntries(
      [...search.witnessed].map(([name, witness]) => [
        name,
        [witness.depth, ...run(witness.run())],
      ]),
    ),
    seen,
    stored: hashStateKeys(run([...search.stored()])),
  };
  if (came === "states") return stored;
  const findings = search.findings.map(({ kind, property, depth, run: runTo }) => ({
    kind,
    property,
    depth,
    run: run(runTo()),
  }));
  return { ...stored, generated, queue, cut, taken, guardsAlwaysTrue, findings };
};

const COMPARED: Tuning = {
  comparedSteps: Number.POSITIVE_INFINITY,
  comparedStates: 1,
  compileFrom: 1,
  recentCacheFrom: 0,
};
export const UNCOMPARED: Tuning = {
  comparedSteps: 0,
  comparedStates: Number.POSITIVE_INFINITY,
  compileFrom: 2,
  recentCacheFrom: 0,
};

/** WebAssembly from the first state on: beside JavaScript at every state, by itself, and with memos that soon become trees. */
export const BATCHED = {
  "batched and compared": { ...COMPARED, wasmFrom: 0 },
  batched: { ...UNCOMPARED, wasmFrom: 0 },
  "batched by rows": { ...UNCOMPARED, wasmFrom: 0, rowsFromBytes: 0 },
  "batched by trees": { ...UNCOMPARED, wasmFrom: 0, memoReviewCost: 1 },
};

/** As it is; compared to the end though made code at once; and never compared, by code that is made again and again, and sifted. */
export const PACES: Readonly<Record<string, Tuning | undefined>> = {
  "as it is": undefined,
  "coded and compared": COMPARED,
  "never compared": UNCOMPARED,
  ...(isLarge ? BATCHED : {}),
};

export const byReference = (model: Model, limits = UNLIMITED) => {
  const search = createReferenceSearch(model);
  return summaryOf(model, search, ended(search, limits));
};
export const byCompiled = (model: Model, pace: Tuning | undefined, limits = UNLIMITED) => {
  const search = createCompiledSearch(model, pace);
  return summaryOf(model, search, ended(search, limits));
};
