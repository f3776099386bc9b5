// Hash partitioning: the hash of a key selects a slot, and a table assigns slots to nodes.
import * as hashPartitioning from "../../../../specs/partitioning/hash-partitioning/hash-partitioning.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(hashPartitioning);
