// Operational transformation without a server: several sites concurrently edit their own copies of
// a text and exchange the edits.
import { expect, test } from "vitest";
import * as operationalTransform from "../../../../specs/replication/operational-transform/operational-transform.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(operationalTransform);

test("operationalTransform rejects sizes that exceed its alphabet", () => {
  const specOf = operationalTransform.operationalTransform;
  expect(() => specOf({ sites: 2, length: 9 })).toThrow("length: expected at most 8, got 9");
  expect(() => specOf({ sites: 7, length: 1 })).toThrow("sites: expected at most 6, got 7");
});

test("operationalTransform rejects constants that do not go together", () => {
  const specOf = operationalTransform.operationalTransform;
  expect(() => specOf({ sites: 3, length: 1, edits: 3 })).toThrow("sites: expected 2 with edits");
  expect(() => specOf({ sites: 2, length: 1, edits: 7 })).toThrow("edits: expected at most 6");
  expect(() => specOf({ sites: 2, length: 1, transformsOwn: false })).toThrow("Set edits, too");
});
