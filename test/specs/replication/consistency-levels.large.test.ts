// Consistency levels: each read and write specifies how many replicas must respond, out of three in
// each of two data centers.
import * as consistencyLevels from "../../../specs/replication/consistency-levels.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
testProtocol(consistencyLevels);
