// Multi-leader replication: several replicas accept writes to the same key and exchange them
// asynchronously.
import * as multiLeader from "../../../specs/replication/multi-leader.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Outside the long suite, only the smallest of each are checked.
testProtocol(multiLeader);
