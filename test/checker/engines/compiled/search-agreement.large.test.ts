// Compares two engines on a sample of the catalogue's mutants (instances with a deliberate bug).
// The compiled engine is the fast default, and the reference engine is a simple interpreter.
// `expectSameSearch(instance, properties, limits)` asserts that they give the same counts,
// violations, traces and coverage. Undefined selects all properties.

import { test } from "vitest";
import { sampleEvenly } from "../../../support/sample-evenly.ts";
import { loadAllInstances } from "../../small-instances.ts";
import { expectSameSearch } from "./compare-searches.ts";
import { UNLIMITED } from "./summary.ts";

/** The tests of each protocol search its mutants to the end. */
const LIMITS = { ...UNLIMITED, states: 30 };

const mutants = (await loadAllInstances()).filter(({ mutant }) => mutant !== undefined);

for (const instance of sampleEvenly(mutants, 35))
  test(`both engines give the same search result for ${instance.target}: ${instance.mutant}`, () =>
    expectSameSearch(instance, undefined, LIMITS));
