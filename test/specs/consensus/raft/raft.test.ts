// Raft: servers keep identical logs of client commands, even though messages get lost and servers
// crash.
import * as raft from "../../../../specs/consensus/raft/raft.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(raft);
