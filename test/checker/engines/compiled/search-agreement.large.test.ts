import { test } from "vitest";
import { sampleEvenly } from "../../sample-evenly.ts";
import { loadAllInstances } from "../../small-instances.ts";
import { expectSameSearch } from "./compare-searches.ts";
import { UNLIMITED } from "./summary.ts";

/** The tests of each protocol search its mutants to the end. */
const LIMITS = { ...UNLIMITED, states: 30 };

const mutants = (await loadAllInstances()).filter(({ mutant }) => mutant !== undefined);

for (const instance of sampleEvenly(mutants, 35))
  test(`both engines give the same search result for ${instance.target}: ${instance.mutant}`, () =>
    expectSameSearch(instance, undefined, LIMITS));
