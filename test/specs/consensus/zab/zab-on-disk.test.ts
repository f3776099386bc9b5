// Zab as impl/consensus/zab/ runs it: a leader proposes before its own disk has the transaction, a
// follower adopts the leader's history in several parts or from a snapshot, and servers restart.
import * as zabOnDisk from "../../../../specs/consensus/zab/zab-on-disk.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(zabOnDisk);
