// RAID: data is stored redundantly on several disks, so that all of it can still be read after the
// loss of any one disk.
import * as raid from "../../../../specs/storage/raid/raid.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(raid);
