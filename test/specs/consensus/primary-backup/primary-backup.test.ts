// Primary-backup replication: a primary answers the clients, a backup copies what it does, and a
// view server assigns the roles.
import * as primaryBackup from "../../../../specs/consensus/primary-backup/primary-backup.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(primaryBackup);
