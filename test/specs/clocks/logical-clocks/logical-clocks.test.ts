// Logical clocks: nodes timestamp their events so that an event that happened before another has a
// smaller timestamp.
import * as logicalClocks from "../../../../specs/clocks/logical-clocks/logical-clocks.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(logicalClocks);
