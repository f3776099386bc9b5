// Crashes the log at every disk call of one workload. crash.large.test.ts runs all workloads.
import { testCrashPoints } from "./crash-points.ts";

testCrashPoints(["batches of several records"]);
