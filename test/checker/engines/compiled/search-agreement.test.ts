// The two searches tell the same, down to each run: what was found, where, in which order, and what was never seen.
import { describe, expect, test } from "vitest";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import { catalogue } from "../../../../specs/index.ts";
import type { AnySpec, Instance } from "../../../../specs/language/index.ts";
import { isLarge } from "../../../large.ts";
import { nested } from "./specimens/maps.ts";
import { networks } from "./specimens/networks.ts";
import { parameters } from "./specimens/parameters.ts";
import { refinements } from "./specimens/refinements.ts";
import { sets } from "./specimens/sets.ts";
import { values } from "./specimens/values.ts";
import { violations } from "./specimens/violations.ts";
import { wideNetworks } from "./specimens/wide-networks.ts";
import { runCompiled, runReference, TUNINGS, UNLIMITED } from "./summary.ts";

/** The mutants of the catalogue are explored to their ends elsewhere. */
const FEW = { ...UNLIMITED, states: 30 };
const LIMITS = { ...UNLIMITED, states: 60 };

const isInstance = (value: unknown): value is Instance<AnySpec> & { readonly mutant?: string } =>
  typeof value === "object" && value !== null && (value as { kind?: unknown }).kind === "instance";

const expectAgreement = (
  instance: Instance<AnySpec>,
  properties: readonly string[] | undefined,
  limits: typeof LIMITS,
): void => {
  // Up to symmetry each engine picks its own representatives. The tests of symmetry and of each protocol compare those counts.
  const model = buildModel(instance, properties, false);
  const reference = runReference(model, limits);
  for (const [how, tuning] of Object.entries(TUNINGS)) {
    expect({ how, ...runCompiled(model, tuning, limits) }).toEqual({ how, ...reference });
  }
};

const modules = await Promise.all(catalogue.map(({ load }) => load()));
const instances = modules.flatMap((exported) => Object.values(exported).filter(isInstance));

describe.runIf(isLarge)("the mutants of the catalogue", () => {
  const mutants = instances.filter(({ mutant }) => mutant !== undefined);
  test.for(mutants.map((subject) => [subject.target, subject.mutant, subject] as const))(
    "%s: %s",
    ([, , subject]) => expectAgreement(subject, undefined, FEW),
  );
});

describe("the language", () => {
  const specimens: readonly Instance<AnySpec>[] = [
    ...values,
    ...sets,
    ...nested,
    ...networks,
    ...wideNetworks,
    ...parameters,
  ];
  test.for(specimens.map((instance) => [instance.target, instance] as const))(
    "%s",
    ([, instance]) => expectAgreement(instance, undefined, LIMITS),
  );
});

describe("what is violated", () => {
  test.for([...violations, ...refinements])("%s", ([, instance, properties]) =>
    expectAgreement(instance, properties, UNLIMITED),
  );
});
