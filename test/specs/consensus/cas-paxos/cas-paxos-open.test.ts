// CAS Paxos with open clients: any operation may start at any time, expect any value, and use any
// unused ballot.
import * as casPaxosOpen from "../../../../specs/consensus/cas-paxos/cas-paxos-open.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(casPaxosOpen);
