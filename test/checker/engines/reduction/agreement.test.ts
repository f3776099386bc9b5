// With and without the reduction the same properties are violated, and the same witnesses are reached.
import fc from "fast-check";
import { expect, test } from "vitest";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import type { Model } from "../../../../checker/model/definition/model.ts";
import { isLarge } from "../../../large.ts";
import { catalogued, withoutLiveness } from "../../catalogued.ts";
import { instanceOf, plans } from "../compiled/random/plan.ts";
import { nested } from "../compiled/specimens/maps.ts";
import { networks } from "../compiled/specimens/networks.ts";
import { parameters } from "../compiled/specimens/parameters.ts";
import { refinements } from "../compiled/specimens/refinements.ts";
import { sets } from "../compiled/specimens/sets.ts";
import { values } from "../compiled/specimens/values.ts";
import { violations } from "../compiled/specimens/violations.ts";
import { compared, REFUSED } from "./compared.ts";
import { looseSpec } from "./loose-specs.ts";

const MOST_STATES = 50_000;
/** Less than a check allows: proofs that fail take most of the time. */
const MOST_RUNS = 20_000;

/** Of how many of the models there was a proof, and of how many a step was left out. */
const agree = (models: readonly Model[]) => {
  const counts = { proven: 0, reduced: 0, refused: 0 };
  models.forEach((model, i) => {
    const both = compared(model, MOST_STATES, MOST_RUNS);
    if (both === undefined) return;
    // This documented error needs a cut step. The full search may have ended in an error before it.
    if (both.reduced === REFUSED && (both.hasCuts || both.full === "SpecError")) {
      counts.refused++;
      return;
    }
    expect(both.reduced, `${model.target}, number ${i}`).toEqual(both.full);
    counts.proven++;
    if (both.skipped > 0) counts.reduced++;
  });
  expect(counts.refused).toBeLessThanOrEqual(models.length / 100);
  return counts;
};

test("random processes that share little", () => {
  const models = Array.from({ length: isLarge ? 3_000 : 30 }, (_, seed) =>
    buildModel(looseSpec(seed)),
  );
  expect(agree(models).reduced).toBeGreaterThan(models.length / 2);
});

test.runIf(isLarge)("random specs of the whole language", () => {
  const instances = fc.sample(plans, { numRuns: 150, seed: 1 }).map(instanceOf);
  expect(
    agree(instances.flatMap((one) => [buildModel(one), buildModel(one, ["deadlock"])])).reduced,
  ).toBeGreaterThan(5);
});

test.runIf(isLarge)("the specimens of the language", () => {
  const plain = [...values, ...sets, ...nested, ...networks, ...parameters].map((one) =>
    buildModel(one),
  );
  const violated = [...violations, ...refinements].map(([, one, properties]) =>
    buildModel(one, properties),
  );
  expect(agree([...plain, ...violated]).proven).toBeGreaterThan(30);
});

test.runIf(isLarge).for(["instances", "mutants"] as const)(
  "the %s of the catalogue",
  async (kind) => {
    const all = (await catalogued(MOST_STATES)).flatMap((protocol) => protocol[kind]);
    expect(agree(all.map(withoutLiveness)).reduced).toBeGreaterThan(20);
  },
);
