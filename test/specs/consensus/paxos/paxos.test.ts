// Paxos: acceptors that may crash agree on one value by exchanging messages that may be lost,
// delayed or duplicated.
import * as paxos from "../../../../specs/consensus/paxos/paxos.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(paxos);
