// Parallel snapshot isolation: distant sites each run transactions against their local data and
// replicate commits to the others asynchronously.
import * as parallelSnapshotIsolation from "../../../../specs/transactions/snapshot-isolation/parallel-snapshot-isolation.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(parallelSnapshotIsolation);
