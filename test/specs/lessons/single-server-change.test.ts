// Raft's single-server membership change: two leaders change the configuration, and their
// majorities do not overlap.
import { flawed } from "../../../specs/lessons/single-server-change.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// The flawed instance must have its recorded verdict and state counts. The fixed instances and their
// mutants take several seconds each, and the long suite checks them in turn.
testProtocol({ flawed });
