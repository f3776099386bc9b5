// A lock service for a shared disk: one client at a time reads the disk and writes it back.
import * as lockService from "../../../../specs/transactions/lock-service/lock-service.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(lockService);
