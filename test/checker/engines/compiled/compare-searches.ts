import { expect } from "vitest";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import type { AnySpec, Instance } from "../../../../specs/language/index.ts";
import { runCompiled, runReference, TUNINGS, type UNLIMITED } from "./summary.ts";

/** Asserts that both engines give the same counts, findings, traces and coverage, with every tuning. */
export const expectSameSearch = (
  instance: Instance<AnySpec>,
  properties: readonly string[] | undefined,
  limits: typeof UNLIMITED,
): void => {
  // Symmetry is off because each engine picks its own representatives. Other tests compare their counts.
  const model = buildModel(instance, properties, false);
  const reference = runReference(model, limits);
  for (const [tuningName, tuning] of Object.entries(TUNINGS)) {
    expect({ tuningName, ...runCompiled(model, tuning, limits) }).toEqual({
      tuningName,
      ...reference,
    });
  }
};
