// Declares a test of two-phase commit for each row of conformance-table.ts. They check invariants,
// linearizability and conformance to the spec, in exhaustive runs, in random runs with faults and
// on real processes. The table's seeded bugs must be detected.
import { testTable } from "../../kit/conformance.ts";
import { table } from "./conformance-table.ts";

testTable(table, { largeRows: 2 });
