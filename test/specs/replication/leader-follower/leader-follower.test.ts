// Leader-follower replication: one replica, the leader, accepts all writes and appends them to its
// log.
import * as leaderFollower from "../../../../specs/replication/leader-follower/leader-follower.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(leaderFollower);
