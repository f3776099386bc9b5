// Idempotency keys: a payment provider retries a webhook until it gets an answer, and each payment
// must be credited once.
import * as idempotencyKeys from "../../../specs/patterns/idempotency-keys.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(idempotencyKeys);
