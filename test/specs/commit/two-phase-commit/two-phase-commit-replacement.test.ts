// Replacement in two-phase commit: a store, the coordinator or both lose their disks, and are
// replaced by empty nodes.
import * as twoPhaseCommitReplacement from "../../../../specs/commit/two-phase-commit/two-phase-commit-replacement.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(twoPhaseCommitReplacement);
