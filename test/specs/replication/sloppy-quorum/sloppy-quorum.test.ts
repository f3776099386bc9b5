// Sloppy quorums and hinted handoff: writes are acknowledged even when replicas are down, because
// other nodes stand in for them.
import * as sloppyQuorum from "../../../../specs/replication/sloppy-quorum/sloppy-quorum.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(sloppyQuorum);
