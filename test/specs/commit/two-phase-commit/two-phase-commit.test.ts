// Two-Phase Commit: a transaction manager (TM) makes resource managers (RMs) either all commit or
// all abort.
import * as twoPhaseCommit from "../../../../specs/commit/two-phase-commit/two-phase-commit.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(twoPhaseCommit);
