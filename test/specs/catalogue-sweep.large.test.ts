// Checks tonight's share of the instances and mutants of the families that have no sweep of their own.
import { testFamilies } from "./test-families.ts";

await testFamilies((family) => family !== "consensus" && family !== "replication");
