// Commit wait: a transaction that commits before another begins has the smaller timestamp, even
// though clocks disagree.
import * as commitWait from "../../../specs/transactions/commit-wait.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(commitWait);
