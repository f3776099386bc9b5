// A quorum register with compare-and-set: reads and writes use plain quorums, and only a
// compare-and-set pays for Paxos.
import * as quorumCas from "../../../specs/replication/quorum-cas.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Outside the long suite, only the smallest of each are checked.
testProtocol(quorumCas);
