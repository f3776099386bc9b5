// Byzantine reliable broadcast: although some nodes lie, either all correct nodes deliver the same
// value, or none delivers any.
import * as byzantineBroadcast from "../../../../specs/consensus/byzantine-broadcast/byzantine-broadcast.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(byzantineBroadcast);
