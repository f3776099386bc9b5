// Paxos with explicit roles: proposers suggest values, acceptors choose one, and learners find out
// which.
import * as paxosRoles from "../../../specs/consensus/paxos-roles.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Outside the long suite, only the smallest of each are checked.
testProtocol(paxosRoles);
