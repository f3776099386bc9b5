// The compiled engine is the fast default, and the reference engine is a simple interpreter.
// `expectSameGraph` asserts that they find the same states and the same steps between them. The
// specimens are small specs that each exercise one feature of the spec language.

import { describe, test } from "vitest";
import { buildModel } from "../../../../checker/model/definition/build-model.ts";
import type { AnySpec, Instance } from "../../../../specs/language/index.ts";
import { expectSameGraph } from "./graph.ts";
import { nested } from "./specimens/maps.ts";
import { networks } from "./specimens/networks.ts";
import { parameters } from "./specimens/parameters.ts";
import { sets } from "./specimens/sets.ts";
import { values } from "./specimens/values.ts";
import { wideNetworks } from "./specimens/wide-networks.ts";

const MAX_STATES = 100;

describe("both engines build the same graph for each language feature", () => {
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
    ([, instance]) => expectSameGraph(buildModel(instance, []), MAX_STATES),
  );
});
