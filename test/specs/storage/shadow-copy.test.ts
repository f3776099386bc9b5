// Shadow copy: a file is replaced as a whole, although the machine may crash at any time.
import * as shadowCopy from "../../../specs/storage/shadow-copy.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(shadowCopy);
