// A replicated register: a write waits until W replicas have stored it, and a read waits until R
// replicas have responded.
import * as quorumRegister from "../../../specs/replication/quorum-register.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Outside the long suite, only the smallest of each are checked.
testProtocol(quorumRegister);
