// Replacement in a quorum register: a replica loses its disk, and catches up before it counts
// toward quorums again.
import * as quorumReplacement from "../../../../specs/replication/quorum-store/quorum-replacement.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(quorumReplacement);
