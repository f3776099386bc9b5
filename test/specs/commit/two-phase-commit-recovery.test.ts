// Two-phase commit with recovery: a coordinator makes participants all commit or all abort a
// transaction, even though sites crash and messages get lost.
import * as twoPhaseCommitRecovery from "../../../specs/commit/two-phase-commit-recovery/two-phase-commit-recovery.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Outside the long suite, only the smallest of each are checked.
testProtocol(twoPhaseCommitRecovery);
