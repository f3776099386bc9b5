// Raft with asynchronous writes: a late acknowledgement from the disk is mistaken for that of a
// newer write of the same entry.
import * as appendRace from "../../../specs/lessons/append-race.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(appendRace);
