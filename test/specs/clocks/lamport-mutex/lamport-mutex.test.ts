// Mutual exclusion by Lamport's clocks: processes enter a critical section one at a time, in the
// order of their requests, without a coordinator.
import * as lamportMutex from "../../../../specs/clocks/lamport-mutex/lamport-mutex.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(lamportMutex);
