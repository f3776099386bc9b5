// Operation-based replicated data types: a replica sends each update as an operation, not as its
// state, and the other replicas execute it.
import * as crdtOperations from "../../../../specs/replication/crdts/crdt-operations.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(crdtOperations);
