// Each of these mutants has a second explanation, which the report must not put first.
import { expect, test } from "vitest";
import { abortsUnasked } from "../../../specs/commit/three-phase-commit/three-phase-commit.instances.ts";
import { presumesAbort } from "../../../specs/commit/two-phase-commit/two-phase-commit-replacement.instances.ts";
import { ownValue } from "../../../specs/consensus/paxos/paxos.instances.ts";
import { findBlame } from "./blamed-condition.ts";

test.each([
  ["a false condition before a guessed message", abortsUnasked, "abortAll.hasAllStates"],
  ["the arguments with the fewest false conditions", presumesAbort, "succeed.proven"],
  ["a message that nobody can have sent", ownValue, "the message of phase2b"],
])("a divergence blames %s", async (_, mutant, cause) =>
  expect(await findBlame(mutant)).toEqual({ cause, blamed: cause }),
);
