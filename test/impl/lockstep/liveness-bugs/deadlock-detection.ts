import { createDeadlockDetectionPlan } from "../../../../impl/transactions/deadlock-detection/conformance/deadlock-detection-plan.mapping.ts";
import { deadlockDetection } from "../../../../impl/transactions/deadlock-detection/deadlock-detection.ts";
import { firingOnce, type LivenessBug } from "../liveness-bug.ts";

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "a site searches for deadlocks only once": {
    plan: createDeadlockDetectionPlan(firingOnce(deadlockDetection, "search")),
    report: /is deadlocked/,
  },
};
