import { createHashPartitioningPlan } from "../../../../impl/partitioning/hash-partitioning/conformance/hash-partitioning-plan.mapping.ts";
import { hashPartitioning } from "../../../../impl/partitioning/hash-partitioning/hash-partitioning.ts";
import { firingOnce, type LivenessBug } from "../liveness-bug.ts";

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "the messages of a move are repeated only once": {
    plan: createHashPartitioningPlan(firingOnce(hashPartitioning, "again")),
    report: /has not ended/,
  },
};
