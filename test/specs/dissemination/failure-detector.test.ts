// A failure detector by heartbeats and timeouts: a process sends heartbeats, and another one
// suspects it when they stop arriving.
import * as failureDetector from "../../../specs/dissemination/failure-detector.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(failureDetector);
