// Operational transformation with a server: the server puts the edits of all sites into a single
// order.
import * as operationalTransformServer from "../../../../specs/replication/operational-transform/operational-transform-server.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(operationalTransformServer);
