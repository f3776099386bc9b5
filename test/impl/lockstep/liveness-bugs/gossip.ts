import { createGossipPlan } from "../../../../impl/dissemination/gossip/conformance/gossip-plan.mapping.ts";
import { gossip } from "../../../../impl/dissemination/gossip/gossip.ts";
import { firingOnce, type LivenessBug } from "../liveness-bug.ts";

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "anti-entropy runs only once": {
    plan: createGossipPlan(firingOnce(gossip, "compare")),
    report: /have different items/,
  },
};
