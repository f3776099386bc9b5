// Compares both engines on small instances of two-phase commit with recovery, and tests the
// recovery rules.
//
// The checker has a fast compiled engine and a simple reference engine, which must agree.
// "Presumed" nothing, abort or commit names the variant, by what a coordinator assumes about a
// transaction that it has no record of.
import { describe, expect, test } from "vitest";
import { check } from "../../../checker/check/check.ts";
import type { Result } from "../../../checker/result.ts";
import {
  recoveredCoordinator,
  recoveredParticipant,
} from "../../../specs/commit/two-phase-commit-recovery/recovery.ts";
import * as recovery from "../../../specs/commit/two-phase-commit-recovery/two-phase-commit-recovery.instances.ts";
import { variantOf } from "../../../specs/commit/two-phase-commit-recovery/variants.ts";

const summarize = ({
  verdict,
  states,
  generated,
  depth,
  cut,
  actions,
  properties,
  strength,
  stateHash,
  mismatches,
}: Result) => ({
  verdict,
  counts: [states, generated, depth],
  cut,
  actions,
  properties,
  strength,
  stateHash,
  mismatches,
});

test.each([
  recovery.nothing1,
  recovery.abort1,
  recovery.commit1,
  recovery.reader,
  recovery.oneTakesOver,
])(
  "$target: both engines find the same states, and the counts that are recorded",
  async (instance) => {
    const compiled = summarize(await check(instance, { hash: true }));
    expect(compiled).toMatchObject({ verdict: "verified", mismatches: [] });
    expect(compiled).toEqual(summarize(await check(instance, { hash: true, engine: "reference" })));
  },
);

describe("recovery from the log", () => {
  test.each([
    ["nothing", [], "noInformation"],
    ["nothing", ["commit"], "committed"],
    ["nothing", ["abort"], "aborted"],
    ["nothing", ["commit", "end"], "noInformation"],
    ["abort", ["commit"], "committed"],
    ["abort", ["abort"], "noInformation"],
    ["abort", ["commit", "end"], "noInformation"],
    ["commit", [], "noInformation"],
    ["commit", ["collecting"], "aborted"],
    ["commit", ["collecting", "commit"], "noInformation"],
    ["commit", ["collecting", "end"], "noInformation"],
  ] as const)(
    "presumed %s: a coordinator with the records %j recovers as %s",
    (presumed, stable, state) => {
      expect(recoveredCoordinator(stable, variantOf(presumed))).toBe(state);
    },
  );

  test.each([
    [[], false, "aborted"],
    [[], true, "noInformation"],
    [["prepared"], true, "prepared"],
    [["prepared", "commit"], false, "committed"],
    [["prepared", "abort"], true, "aborted"],
    [["abort"], false, "aborted"],
  ] as const)(
    "a participant with the records %j (read-only votes: %s) recovers as %s",
    (stable, someHaveOnlyRead, state) => {
      expect(recoveredParticipant(stable, someHaveOnlyRead)).toBe(state);
    },
  );
});
