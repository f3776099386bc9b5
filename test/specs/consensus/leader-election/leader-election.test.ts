// Leader election: on a ring without failures (ring.ts), and with the bully algorithm, where the
// highest live node takes over (bully.ts).
import * as leaderElection from "../../../../specs/consensus/leader-election/leader-election.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(leaderElection);
