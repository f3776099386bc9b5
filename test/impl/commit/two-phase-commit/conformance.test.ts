// Declares a test of two-phase commit for each row of conformance-table.ts. They check invariants,
// linearizability and conformance to the spec, in exhaustive runs, in random runs with faults and
// on real processes. The table's seeded bugs must be detected.
import { conformance } from "../../../../checker/testing/protocol/conformance.ts";
import { isLarge } from "../../../large.ts";
import { table } from "./conformance-table.ts";

conformance(table, { large: isLarge });
