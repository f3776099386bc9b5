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
import { nested } from "../compiled/specimens/maps.ts";
import { networks } from "../compiled/specimens/networks.ts";
import { parameters } from "../compiled/specimens/parameters.ts";
import { refinements } from "../compiled/specimens/refinements.ts";
import { sets } from "../compiled/specimens/sets.ts";
import { values } from "../compiled/specimens/values.ts";
import { violations } from "../compiled/specimens/violations.ts";
import { expectAgreement, MAX_STATES } from "./expect-agreement.ts";

test("reduction preserves the results of random specs", () => {
  const instances = fc.sample(plans, seedCount(150)).map(instanceOf);
  expect(
    expectAgreement(
      instances.flatMap((subject) => [buildModel(subject), buildModel(subject, ["deadlock"])]),
    ).reduced,
  ).toBeGreaterThan(5);
});

test("reduction preserves the results for each language feature", () => {
  const plain = [...values, ...sets, ...nested, ...networks, ...parameters].map((subject) =>
    buildModel(subject),
  );
  const violated = [...violations, ...refinements].map(([, subject, properties]) =>
    buildModel(subject, properties),
  );
  expect(expectAgreement([...plain, ...violated]).proven).toBeGreaterThan(30);
});

test.for(["instances", "mutants"] as const)(
  "reduction preserves the results of the catalogue's %s",
  async (kind) => {
    const all = (await loadSmallInstances(MAX_STATES)).flatMap((protocol) => protocol[kind]);
    const models = sampleEvenly(all, 100).map(withoutLiveness);
    expect(expectAgreement(models).reduced).toBeGreaterThan((20 * models.length) / all.length);
  },
);
