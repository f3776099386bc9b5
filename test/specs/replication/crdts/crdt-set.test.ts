// The observed-remove set: a removal affects only the additions that its replica has observed.
import * as crdtSet from "../../../../specs/replication/crdts/crdt-set.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(crdtSet);
