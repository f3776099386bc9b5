// Checks tonight's share of the instances and mutants of the replication protocols.
import { testFamilies } from "../test-families.ts";

await testFamilies((family) => family === "replication");
