// Primary-backup replication as impl/consensus/primary-backup/ runs it: servers restart, a primary
// forwards several operations at a time, and the view server does not wait for a view to be
// acknowledged.
import * as primaryBackupOnDisk from "../../../../specs/consensus/primary-backup/primary-backup-on-disk.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(primaryBackupOnDisk);
