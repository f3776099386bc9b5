// Gossip: updates spread because nodes exchange them in random pairs, and no node tracks which
// nodes have received them.
import * as gossip from "../../../../specs/dissemination/gossip/gossip.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(gossip);
