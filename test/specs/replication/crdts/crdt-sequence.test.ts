// The replicated growable array (RGA): a text that several users edit, each on their own replica.
import * as crdtSequence from "../../../../specs/replication/crdts/crdt-sequence.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(crdtSequence);
