// Strict two-phase locking at several sites: each site locks its own keys, and a transaction
// commits at all sites or at none.
import * as distributedLocking from "../../../../specs/transactions/two-phase-locking/distributed-locking.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(distributedLocking);
