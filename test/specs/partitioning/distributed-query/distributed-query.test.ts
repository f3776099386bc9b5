// A distributed query: customers are joined with their orders, and the rows of both relations are
// spread over several sites.
import * as distributedQuery from "../../../../specs/partitioning/distributed-query/distributed-query.instances.ts";
import { testProtocol } from "../../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(distributedQuery);
