// Deadlock detection: transactions that lock keys at several sites can form a wait-for cycle that
// no single site sees.
import * as deadlockDetection from "../../../../specs/transactions/deadlock-detection/deadlock-detection.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(deadlockDetection);
