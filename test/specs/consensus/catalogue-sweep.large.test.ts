// Checks tonight's share of the instances and mutants of the consensus protocols.
import { testFamilies } from "../test-families.ts";

await testFamilies((family) => family === "consensus");
