// The symbolic engine gives the counts, verdicts and trace lengths of the explicit engines.
//
// The symbolic engine works on whole sets of states, whereas the explicit engines (compiled and
// reference) visit them one by one. `compareIfFinished` asserts that they agree, and returns
// undefined if one hits a limit, so each test also requires enough comparisons. `plans` generates
// descriptions of random specs, and `instanceOf` builds them.

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { isLarge, listSeeds } from "../../../large.ts";
import { instanceOf, plans } from "../compiled/random/plan.ts";
import { nested } from "../compiled/specimens/maps.ts";
import { networks } from "../compiled/specimens/networks.ts";
import { parameters } from "../compiled/specimens/parameters.ts";
import { sets } from "../compiled/specimens/sets.ts";
import { values } from "../compiled/specimens/values.ts";
import { wideNetworks } from "../compiled/specimens/wide-networks.ts";
import { looseSpec } from "../reduction/loose-specs.ts";
import { compareIfFinished, compareUpToLimit } from "./compare.ts";

const numRuns = Number(process.env.QUORATE_RUNS ?? (isLarge ? 100 : 2));
const REFERENCE = { engine: "reference", states: isLarge ? 1_000 : 100 } as const;

test("the engines agree on random specs that use every type", async () => {
  let compared = 0;
  await fc.assert(
    fc.asyncProperty(plans, fc.boolean(), async (plan, keepGoing) => {
      if (await compareIfFinished(instanceOf(plan), REFERENCE, { keepGoing })) compared++;
    }),
    { numRuns, endOnFailure: true },
  );
  expect(compared).toBeGreaterThanOrEqual(numRuns / 2);
});

test("the engines agree on random specs of loosely coupled processes", async () => {
  let compared = 0;
  for (const seed of listSeeds(4 * numRuns)) {
    const options = { keepGoing: seed % 2 === 0 };
    if (await compareIfFinished(looseSpec(seed + 1), REFERENCE, options)) compared++;
  }
  expect(compared).toBeGreaterThan(numRuns);
});

describe("the engines agree on specs that use every construct of the language", () => {
  const specimens = [...values, ...nested, ...sets, ...networks, ...wideNetworks, ...parameters];
  const limit = { states: isLarge ? 20_000 : 250 };
  let compared = 0;

  test.for(specimens)("$target", async (instance) => {
    if (await compareIfFinished(instance, limit)) compared++;
    else await compareUpToLimit(instance, limit);
  });

  test("both engines finish more than half of the specs", () => {
    expect(compared).toBeGreaterThan(specimens.length / 2);
  });
});
