// Raft's single-server membership change: two leaders change the configuration, and their
// majorities do not overlap.
import * as singleServerChange from "../../../specs/lessons/single-server-change.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Outside the long suite, only the smallest of each are checked.
testProtocol(singleServerChange);
