// Multi-Paxos as impl/consensus/multi-paxos/ runs it: every node is an acceptor, a replica and a
// possible leader, keeps part of its state on disk, restarts, and catches up from snapshots.
import * as multiPaxosOnDisk from "../../../../specs/consensus/multi-paxos/multi-paxos-on-disk.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(multiPaxosOnDisk);
