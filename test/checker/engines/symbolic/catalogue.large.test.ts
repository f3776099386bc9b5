// The symbolic engine gives the results of the compiled engine on the catalogue's default instances
// and mutants.
//
// The symbolic engine works on whole sets of states, whereas the explicit engines (compiled and
// reference) visit them one by one. A mutant is an instance with a deliberate bug.

import { describe, expect, test } from "vitest";
import { check } from "../../../../checker/check/check.ts";
import { type EngineOptions, SYMBOLIC_TUNING_OPTION } from "../../../../checker/check/engine.ts";
import { catalogue } from "../../../../specs/index.ts";
import { protocolOf } from "../../../specs/protocol-of.ts";
import { sampleEvenly } from "../../../support/sample-evenly.ts";
import { expectSameResult, hasGivenUp } from "./compare.ts";
import { listSafetyProperties } from "./safety-properties.ts";

/** This is a second or two. A limit on work gives the same result on every machine. */
const maxWork = Number(process.env.QUORATE_SYMBOLIC_WORK ?? 2_000_000);
const SYMBOLIC: EngineOptions = { engine: "symbolic", [SYMBOLIC_TUNING_OPTION]: { maxWork } };
/** Sums are rewritten from the first step, which small instances would otherwise never reach. */
const REWRITTEN: EngineOptions = {
  engine: "symbolic",
  [SYMBOLIC_TUNING_OPTION]: { maxWork: maxWork / 4, sumsWork: 0 },
};
const MAX_EXPLICIT_STATES = 3_000_000;
/** The whole catalogue would not fit into one part of the long suite. */
const SAMPLE_SIZE = 40;
const MIN_COMPARED_SHARE = 0.7;

const protocols = await Promise.all(catalogue.map(async ({ load }) => protocolOf(await load())));

describe.for([
  {
    kind: "instances",
    all: protocols.flatMap(({ instances }) => instances.map((one) => [one.target, one] as const)),
  },
  {
    kind: "mutants",
    all: protocols.flatMap(({ mutants }) =>
      mutants.map((one) => [`${one.target}: ${one.mutant}`, one] as const),
    ),
  },
])("the engines agree on the default $kind", ({ all }) => {
  const cases = sampleEvenly(
    all.filter(([, { options }]) => options.default !== false),
    SAMPLE_SIZE,
  );
  let compared = 0;

  test.for(cases)("%s", async ([, one], { skip }) => {
    const options = { properties: listSafetyProperties(one), all: true, symmetry: false };
    const symbolic = await check(one, { ...options, ...SYMBOLIC });
    if (hasGivenUp(symbolic)) skip("the symbolic engine does not finish");
    const compiled = await check(one, { ...options, states: MAX_EXPLICIT_STATES });
    if (compiled.stoppedBy !== undefined) skip("too many states without symmetry");
    expectSameResult(symbolic, compiled);
    const rewritten = await check(one, { ...options, ...REWRITTEN });
    if (!hasGivenUp(rewritten)) expectSameResult(rewritten, compiled);
    compared++;
  });

  // The minimum is there so that a loss of reach is noticed.
  test("both engines finish most of the sample", () => {
    expect(compared).toBeGreaterThanOrEqual(MIN_COMPARED_SHARE * cases.length);
  });
});
