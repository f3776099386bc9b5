// Paxos Commit: resource managers (RMs) commit or abort together, and no single site holds their
// votes.
import { expect, test } from "vitest";
import * as paxosCommit from "../../../../specs/commit/paxos-commit/paxos-commit.instances.ts";
import { twoPhaseCommitWithLateVotes } from "../../../../specs/commit/paxos-commit/paxos-commit-faults.ts";
import { instance } from "../../../../specs/language/index.ts";
import { checkQuickly } from "../../../support/check-quickly.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(paxosCommit);

test("one acceptor refines two-phase commit without a filter on its steps", async () => {
  const { verdict } = await checkQuickly(paxosCommit.oneAcceptor, {
    properties: ["twoPhaseCommit"],
  });
  expect(verdict).toBe("verified");
});

test("two-phase commit keeps its properties if the TM records late votes", async () => {
  const { verdict } = await checkQuickly(
    instance(twoPhaseCommitWithLateVotes, { resourceManagers: 3 }),
  );
  expect(verdict).toBe("verified");
});
