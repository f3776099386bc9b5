// Partial order reduction takes independent steps in only one order. `expectAgreement` searches
// each model with and without it, and asserts the same violations and coverage. It counts the
// models in which independence was `proven`, and those that were `reduced` by skipping steps. The
// minimum counts keep a test from passing without any reduction.
//
// `plans` generates descriptions of random specs, and `instanceOf` builds them. The specimens are
// small specs that each exercise one feature of the spec language.

import fc from "fast-check";
import { expect, test } from "vitest";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import { seedCount } from "../../../large.ts";
import { sampleEvenly } from "../../../support/sample-evenly.ts";
import { loadSmallInstances, withoutLiveness } from "../../small-instances.ts";
import { instanceOf, plans } from "../compiled/random/plan.ts";
import { features } from "../compiled/specimens/features.ts";
import { refinements } from "../compiled/specimens/refinements.ts";
import { violations } from "../compiled/specimens/violations.ts";
import { withoutAudits } from "../compiled/summary.ts";
import { sampleBySize } from "../sample-by-size.ts";
import { expectAgreement, MAX_STATES } from "./expect-agreement.ts";

/** A small sample may hold a few of the rare specs that the reduction refuses. */
const MAX_REFUSED = 2;

test("reduction preserves the results of random specs", () => {
  // Few of these specs can be reduced, so the test goes on until it has met one.
  const instances = fc.sample(plans, seedCount(150)).map(instanceOf);
  let reduced = 0;
  for (const [i, subject] of instances.entries()) {
    if (i >= seedCount(12) && reduced > 0) break;
    const models = [buildModel(subject), buildModel(subject, ["deadlock"])];
    reduced += expectAgreement(models, MAX_REFUSED).reduced;
  }
  expect(reduced).toBeGreaterThan(0);
});

test("reduction preserves the results for language features and each kind of violation", () => {
  const plain = sampleEvenly(features, 3).map((subject) => buildModel(subject));
  const violated = [...violations, ...refinements].map(([, subject, properties]) =>
    buildModel(subject, properties),
  );
  expect(expectAgreement([...plain, ...violated]).proven).toBeGreaterThan(violated.length / 3);
});

test("reduction preserves the results of the catalogue's instances and mutants", async () => {
  const protocols = await loadSmallInstances(MAX_STATES);
  const instances = protocols.flatMap((protocol) => protocol.instances);
  const mutants = protocols.flatMap((protocol) => protocol.mutants);
  // Most of the catalogue cannot be reduced, so each sample includes an instance that can.
  const reducible = instances.find(({ target }) => target === "paxos-commit/2-3-1")!;
  const sample = [reducible, ...sampleBySize(instances, 6), ...sampleEvenly(mutants, 6)];
  const models = sample.map(withoutLiveness).map(withoutAudits);
  expect(expectAgreement(models, MAX_REFUSED).reduced).toBeGreaterThan(0);
});
