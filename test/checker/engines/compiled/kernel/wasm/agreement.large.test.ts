// The compiled (default) engine can expand states in WebAssembly (`BATCHED`) or in JavaScript
// (`UNCOMPARED`). Both must give the same summary: counts, violations, and stored states in order.
// A mutant is an instance with a deliberate bug.

import { describe, expect, test } from "vitest";
import { buildModel } from "../../../../../../checker/model/definition/build-model.ts";
import { isSymbolic } from "../../../../../specs/protocol-of.ts";
import { sampleEvenly } from "../../../../../support/sample-evenly.ts";
import { loadAllInstances } from "../../../../small-instances.ts";
import { BATCHED, UNCOMPARED, UNLIMITED } from "../../summary.ts";
import { runAndSummarize } from "./run-and-summarize.ts";

const all = await loadAllInstances();

describe("WebAssembly with compression matches JavaScript on the catalogue and its mutants", () => {
  const instances = all.filter((subject) => !isSymbolic(subject));
  test.for(
    sampleEvenly(instances, 60).map(
      (subject) => [subject.target, subject.mutant ?? "", subject] as const,
    ),
  )("%s %s", ([, , subject]) => {
    const limits = { ...UNLIMITED, states: 10_000 };
    const { summary } = runAndSummarize(
      buildModel(subject),
      // Low thresholds make a short search use the optimizations of a long one.
      { ...BATCHED.batched, memoReviewCost: 200, rowsFromBytes: 0, isCompressed: true },
      limits,
    );
    expect(summary).toEqual(runAndSummarize(buildModel(subject), UNCOMPARED, limits).summary);
  });
});
