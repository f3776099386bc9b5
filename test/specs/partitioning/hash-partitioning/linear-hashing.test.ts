// Distributed linear hashing (LH*): a hashed file grows and shrinks by one bucket at a time, while
// requests run.
import * as linearHashing from "../../../../specs/partitioning/hash-partitioning/linear-hashing.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(linearHashing);
