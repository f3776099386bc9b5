// A hash slot moves between nodes by messages, while clients read and write its keys.
import * as slotMigration from "../../../../specs/partitioning/hash-partitioning/slot-migration.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(slotMigration);
