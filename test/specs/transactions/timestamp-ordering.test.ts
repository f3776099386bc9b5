// Timestamp ordering: each transaction gets a timestamp when it begins, and the result is
// equivalent to a serial execution in timestamp order.
import * as timestampOrdering from "../../../specs/transactions/timestamp-ordering.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(timestampOrdering);
