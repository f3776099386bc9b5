import { conformance } from "../../../../checker/testing/protocol/conformance.ts";
import { isLarge } from "../../../large.ts";
import { table } from "./conformance-table.ts";

// `npm run conformance:coverage` needs the large rows too.
conformance(table, { large: isLarge || process.env.CONFORMANCE === "coverage" });
