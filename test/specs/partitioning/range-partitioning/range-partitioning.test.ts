// Range partitioning: each node serves ranges of keys, and ranges are split, merged and moved while
// requests run.
import * as rangePartitioning from "../../../../specs/partitioning/range-partitioning/range-partitioning.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(rangePartitioning);
