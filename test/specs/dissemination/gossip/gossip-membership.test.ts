// Gossip membership with suspicion: members learn from each other who has crashed, and a slow
// member can refute its death.
import * as gossipMembership from "../../../../specs/dissemination/gossip/gossip-membership.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(gossipMembership);
