// The two engines step alike: on the catalogue as it is, and on specs written to hold every construct of the language.
import { describe, expect, test } from "vitest";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import { catalogue } from "../../../../specs/index.ts";
import type { AnySpec, Instance } from "../../../../specs/language/index.ts";
import { isLarge } from "../../../large.ts";
import { isSymbolic } from "../../../specs/protocol-of.ts";
import { compiledGraph, referenceGraph, STEP_MODES, toComparable } from "./graph.ts";
import { nested } from "./specimens/maps.ts";
import { networks } from "./specimens/networks.ts";
import { parameters } from "./specimens/parameters.ts";
import { sets } from "./specimens/sets.ts";
import { values } from "./specimens/values.ts";
import { wideNetworks } from "./specimens/wide-networks.ts";

/** So many states are expanded; fewer of the catalogue's larger instances, which other tests explore to the end. */
const MAX_STATES = 100;
const OF_LARGE_ONES = 30;
/** An instance of the catalogue with no more states than this is compared whole: every state and every edge. */
const SMALL = 10_000;

const mostOf = ({ options }: Instance<AnySpec>): number =>
  (options.expect?.states ?? Number.POSITIVE_INFINITY) <= SMALL
    ? Number.POSITIVE_INFINITY
    : OF_LARGE_ONES;

const isInstance = (value: unknown): value is Instance<AnySpec> & { readonly mutant?: string } =>
  typeof value === "object" && value !== null && (value as { kind?: unknown }).kind === "instance";

const expectAgreement = (instance: Instance<AnySpec>, max: number): void => {
  const model = buildModel(instance, []);
  const reference = referenceGraph(model, max);
  for (const mode of STEP_MODES)
    expect({ mode, ...toComparable(compiledGraph(model, mode, max), mode) }).toEqual({
      mode,
      ...toComparable(reference, mode),
    });
};

const modules = await Promise.all(catalogue.map(({ load }) => load()));
const instances = modules.flatMap((exported) => Object.values(exported).filter(isInstance));

describe.runIf(isLarge)("the catalogue", () => {
  const whole = instances.filter((subject) => subject.mutant === undefined && !isSymbolic(subject));
  test.for(whole.map((instance) => [instance.target, instance] as const))("%s", ([, instance]) =>
    expectAgreement(instance, mostOf(instance)),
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
    ([, instance]) => expectAgreement(instance, MAX_STATES),
  );
});
