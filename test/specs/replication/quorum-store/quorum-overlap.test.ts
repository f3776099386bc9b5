// Quorum overlap: a writer chooses W replicas and a reader independently chooses R. The two sets
// are guaranteed to intersect exactly when W + R > N.
import * as quorumOverlap from "../../../../specs/replication/quorum-store/quorum-overlap.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(quorumOverlap);
