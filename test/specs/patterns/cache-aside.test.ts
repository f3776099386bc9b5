// Cache-aside: readers fill the cache on a miss, and a writer updates the database and then deletes
// the cached value.
import * as cacheAside from "../../../specs/patterns/cache-aside.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(cacheAside);
