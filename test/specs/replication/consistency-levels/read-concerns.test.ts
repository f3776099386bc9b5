// Read and write concerns of a store with a leader: a client chooses how widely a write must be
// replicated before it is acknowledged, and what guarantee a read must provide.
import * as readConcerns from "../../../../specs/replication/consistency-levels/read-concerns.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(readConcerns);
