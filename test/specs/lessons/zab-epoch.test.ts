// ZooKeeper's epoch written before the history: a follower that crashes in between wins an election
// with an old log.
import * as zabEpoch from "../../../specs/lessons/zab-epoch.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(zabEpoch);
