// CAS Paxos: a register with compare-and-set that survives the loss of any minority of its nodes.
import * as casPaxos from "../../../../specs/consensus/cas-paxos/cas-paxos.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(casPaxos);
