// Redlock without fencing tokens: a paused client writes after its lock has passed to another
// client.
import * as redlock from "../../../specs/lessons/redlock.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(redlock);
