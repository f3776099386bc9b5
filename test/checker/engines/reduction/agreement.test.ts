// Partial order reduction must not change which properties are violated and which witnesses are
// reached.
import fc from "fast-check";
import { expect, test } from "vitest";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import type { Model } from "../../../../checker/model/definition/model.ts";
import { isLarge } from "../../../large.ts";
import { loadSmallInstances, withoutLiveness } from "../../small-instances.ts";
import { instanceOf, plans } from "../compiled/random/plan.ts";
import { nested } from "../compiled/specimens/maps.ts";
import { networks } from "../compiled/specimens/networks.ts";
import { parameters } from "../compiled/specimens/parameters.ts";
import { refinements } from "../compiled/specimens/refinements.ts";
import { sets } from "../compiled/specimens/sets.ts";
import { values } from "../compiled/specimens/values.ts";
import { violations } from "../compiled/specimens/violations.ts";
import { compareSearches, REFUSED } from "./compare-searches.ts";
import { looseSpec } from "./loose-specs.ts";

const MAX_STATES = 50_000;
/** This is lower than in a real check, because failing independence proofs take most of the time. */
const MAX_PROOF_CASES = 20_000;

/**
 * Compares both searches. Counts the models whose independence proof succeeded, and those in which
 * steps were skipped.
 */
const expectAgreement = (models: readonly Model[]) => {
  const counts = { proven: 0, reduced: 0, refused: 0 };
  models.forEach((model, i) => {
    const both = compareSearches(model, MAX_STATES, MAX_PROOF_CASES);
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

test("reduction preserves the results of random, loosely coupled processes", () => {
  const models = Array.from({ length: isLarge ? 3_000 : 30 }, (_, seed) =>
    buildModel(looseSpec(seed)),
  );
  expect(expectAgreement(models).reduced).toBeGreaterThan(models.length / 2);
});

test.runIf(isLarge)("reduction preserves the results of random specs", () => {
  const instances = fc.sample(plans, { numRuns: 150, seed: 1 }).map(instanceOf);
  expect(
    expectAgreement(
      instances.flatMap((subject) => [buildModel(subject), buildModel(subject, ["deadlock"])]),
    ).reduced,
  ).toBeGreaterThan(5);
});

test.runIf(isLarge)("reduction preserves the results for each language feature", () => {
  const plain = [...values, ...sets, ...nested, ...networks, ...parameters].map((subject) =>
    buildModel(subject),
  );
  const violated = [...violations, ...refinements].map(([, subject, properties]) =>
    buildModel(subject, properties),
  );
  expect(expectAgreement([...plain, ...violated]).proven).toBeGreaterThan(30);
});

test.runIf(isLarge).for(["instances", "mutants"] as const)(
  "reduction preserves the results of the catalogue's %s",
  async (kind) => {
    const all = (await loadSmallInstances(MAX_STATES)).flatMap((protocol) => protocol[kind]);
    expect(expectAgreement(all.map(withoutLiveness)).reduced).toBeGreaterThan(20);
  },
);
