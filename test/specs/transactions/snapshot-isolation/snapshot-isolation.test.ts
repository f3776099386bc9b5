// Snapshot isolation: a transaction reads the versions that were current when it began, and commits
// unless another transaction has since committed a write to a key that it writes (first committer
// wins).
import * as snapshotIsolation from "../../../../specs/transactions/snapshot-isolation/snapshot-isolation.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(snapshotIsolation);
