// Optimistic concurrency: an editor loads a document, and may save it only if its version has not
// changed since.
import * as optimisticConcurrency from "../../../specs/patterns/optimistic-concurrency.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(optimisticConcurrency);
