// Partial order reduction takes independent steps in only one order. `expectAgreement` searches
// each model with and without it, and asserts the same violations and coverage. It counts the
// models in which independence was `proven`, and those that were `reduced` by skipping steps.
// `looseSpec(seed)` is a random spec whose processes share little state.

import { expect, test } from "vitest";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import { isLarge, listSeeds, seedCount } from "../../../large.ts";
import { expectAgreement } from "./expect-agreement.ts";
import { looseSpec } from "./loose-specs.ts";

test("reduction preserves the results of random, loosely coupled processes", () => {
  const models = listSeeds(isLarge ? seedCount(500) : 30).map((seed) =>
    buildModel(looseSpec(seed)),
  );
  expect(expectAgreement(models).reduced).toBeGreaterThan(models.length / 2);
});
