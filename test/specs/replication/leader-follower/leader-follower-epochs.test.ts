// Leader-follower replication without a reliable failover service: several leaders can be active at
// once, in different epochs.
import * as leaderFollowerEpochs from "../../../../specs/replication/leader-follower/leader-follower-epochs.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(leaderFollowerEpochs);
