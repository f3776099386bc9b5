// Compares the engines on the smallest instance of each protocol, while most actions have no memo or
// a frozen one.
import { describe, expect, test } from "vitest";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import { loadSmallInstances } from "../../small-instances.ts";
import { LIMITED_MEMOS } from "./memo/limited-memos.ts";
import { runCompiled, runReference, UNLIMITED } from "./summary.ts";

const LIMITS = { ...UNLIMITED, states: 300 };

const instances = (await loadSmallInstances(20_000)).flatMap((all) => all.instances.slice(0, 1));

describe.for(instances.map((subject) => [subject.target, subject] as const))(
  "%s",
  ([, subject]) => {
    test("has the same states and steps with limited memos", () => {
      const model = buildModel(subject, undefined, false);
      const expected = runReference(model, LIMITS);
      for (const tuning of Object.values(LIMITED_MEMOS))
        expect(runCompiled(model, tuning, LIMITS)).toEqual(expected);
    });
  },
);
