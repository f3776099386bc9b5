import { describe, expect, test } from "vitest";
import { buildModel } from "../../../../../../checker/model/definition/build-model.ts";
import { isSymbolic } from "../../../../../specs/protocol-of.ts";
import { sampleEvenly } from "../../../../sample-evenly.ts";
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
      { ...BATCHED.batched, memoReviewCost: 200, rowsFromBytes: 0, isCompressed: true },
      limits,
    );
    expect(summary).toEqual(runAndSummarize(buildModel(subject), UNCOMPARED, limits).summary);
  });
});
