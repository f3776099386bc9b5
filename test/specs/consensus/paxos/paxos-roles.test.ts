// Paxos with explicit roles: proposers suggest values, acceptors choose one, and learners find out
// which.
import * as paxosRoles from "../../../../specs/consensus/paxos/paxos-roles.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(paxosRoles);
