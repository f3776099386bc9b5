import { createQuorumStorePlan } from "../../../../impl/replication/quorum-store/conformance/quorum-store-plan.mapping.ts";
import { store } from "../../../../impl/replication/quorum-store/store.ts";
import { type LivenessBug, withFixedQuorum } from "../liveness-bug.ts";

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "a coordinator counts the answers of one fixed quorum": {
    plan: createQuorumStorePlan(withFixedQuorum(store, "Stored")),
    report: /crashed for good: .* has not succeeded with/,
  },
};
