import { createMultiLeaderPlan } from "../../../../impl/replication/multi-leader/conformance/multi-leader-plan.mapping.ts";
import { multiLeader } from "../../../../impl/replication/multi-leader/multi-leader.ts";
import { firingOnce, type LivenessBug } from "../liveness-bug.ts";

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "replicas compare their versions only once": {
    plan: createMultiLeaderPlan(firingOnce(multiLeader, "compare")),
    report: /nodes hold different versions/,
  },
};
