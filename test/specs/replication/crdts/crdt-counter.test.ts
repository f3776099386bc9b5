// Replicated counters: each replica counts its own updates, and the value is the sum of all counts.
import * as crdtCounter from "../../../../specs/replication/crdts/crdt-counter.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(crdtCounter);
