// A saga with compensation: an orchestrator calls services in order, and undoes their work in
// reverse if a call fails.
import * as saga from "../../../specs/patterns/saga.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(saga);
