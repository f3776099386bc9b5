// Write-ahead log: a transaction changes several cells on disk, either all of them or none,
// although the machine may crash at any time.
import * as writeAheadLog from "../../../../specs/storage/write-ahead-log/write-ahead-log.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(writeAheadLog);
