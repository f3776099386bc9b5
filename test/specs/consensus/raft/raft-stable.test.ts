// Raft's liveness: what must eventually happen once messages are delivered, no server crashes, and
// only one server times out.
import * as raftStable from "../../../../specs/consensus/raft/stable/raft-stable.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(raftStable);
