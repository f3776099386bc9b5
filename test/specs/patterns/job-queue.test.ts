// A job queue with heartbeats: a claim hides a job for a while, and the worker's heartbeats keep it
// hidden.
import * as jobQueue from "../../../specs/patterns/job-queue.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(jobQueue);
