import { createQuorumStorePlan } from "../../../../impl/replication/quorum-store/quorum-store-plan.mapping.ts";
import { listBugsFoundBy } from "../../kit/seeded-rules.ts";
import { bugs, withRules } from "../../replication/quorum-store/bugs.ts";
import type { LockstepCase } from "../runs.ts";

export const quorumStoreCase: LockstepCase = {
  plan: createQuorumStorePlan(),
  spec: "quorum-cas",
  bugs: Object.fromEntries(
    listBugsFoundBy("lockstep", bugs).map(([description, rules]) => [
      description,
      createQuorumStorePlan(withRules(rules)),
    ]),
  ),
};
