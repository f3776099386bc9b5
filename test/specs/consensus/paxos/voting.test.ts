// Voting: acceptors vote in numbered ballots, and a value is chosen when a quorum votes for it in
// the same ballot.
import * as voting from "../../../../specs/consensus/paxos/voting.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(voting);
