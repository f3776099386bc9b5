// Sloppy quorums and hinted handoff: writes are acknowledged even when replicas are down, because
// other nodes stand in for them.
import * as sloppyQuorum from "../../../specs/replication/sloppy-quorum.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Outside the long suite, only the smallest of each are checked.
testProtocol(sloppyQuorum);
