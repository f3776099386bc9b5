// Two-phase locking: a transaction takes shared locks to read and exclusive locks to write, and
// acquires no lock after it has released one.
import * as twoPhaseLocking from "../../../../specs/transactions/two-phase-locking/two-phase-locking.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(twoPhaseLocking);
