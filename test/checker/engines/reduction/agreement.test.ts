// Partial order reduction must not change which properties are violated and which witnesses are
// reached.

import { expect, test } from "vitest";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import { isLarge, seedCount } from "../../../large.ts";
import { expectAgreement } from "./expect-agreement.ts";
import { looseSpec } from "./loose-specs.ts";

test("reduction preserves the results of random, loosely coupled processes", () => {
  const models = Array.from({ length: isLarge ? seedCount(500) : 30 }, (_, seed) =>
    buildModel(looseSpec(seed)),
  );
  expect(expectAgreement(models).reduced).toBeGreaterThan(models.length / 2);
});
