// Interrupts the write-ahead log at every disk call of a workload, on an in-memory disk.
// `testCrashPoints` declares one test for each fault: a power failure, a second one during
// recovery, a killed process, an I/O error and a full disk. Each asserts that the log reopens with
// every record that it had reported as durable, and accepts new ones.
import { testCrashPoints } from "./crash-points.ts";

// This workload appends six records and syncs twice. The long suite takes the others in turn.
testCrashPoints(["batches of several records"], 12);
