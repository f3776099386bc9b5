// A query over fragments: a relation is divided by rows, by columns or by both, and a query needs
// two of its columns.
import * as fragmentedQuery from "../../../../specs/partitioning/distributed-query/fragmented-query.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(fragmentedQuery);
