// Two-phase commit with recovery: a coordinator makes participants all commit or all abort a
// transaction, even though sites crash and messages get lost.
import { describe, expect, test } from "vitest";
import {
  recoveredCoordinator,
  recoveredParticipant,
} from "../../../../specs/commit/two-phase-commit/recovery/recovery.ts";
import * as twoPhaseCommitRecovery from "../../../../specs/commit/two-phase-commit/recovery/two-phase-commit-recovery.instances.ts";
import { variantOf } from "../../../../specs/commit/two-phase-commit/recovery/variants.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(twoPhaseCommitRecovery);

// "Presumed" nothing, abort or commit names the variant, by what a coordinator assumes about a
// transaction that it has no record of.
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
