// Three-Phase Commit: atomic commitment that does not block when the coordinator crashes.
import * as threePhaseCommit from "../../../../specs/commit/three-phase-commit/three-phase-commit.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(threePhaseCommit);
