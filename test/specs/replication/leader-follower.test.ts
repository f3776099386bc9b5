// Leader-follower replication: one replica, the leader, accepts all writes and appends them to its
// log.
import * as leaderFollower from "../../../specs/replication/leader-follower.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Outside the long suite, only the smallest of each are checked.
testProtocol(leaderFollower);
