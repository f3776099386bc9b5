import { raft } from "../../../../impl/consensus/raft/raft.ts";
import type { ConformancePlan } from "../../../../impl/kit/conformance/conformance-plan.mapping.ts";
import { createPureCore } from "../../../../impl/kit/create-core.ts";
import {
  createLockServicePlan,
  countingLockService as lockService,
} from "../../../../impl/transactions/lock-service/conformance/lock-service-plan.mapping.ts";
import type { Untyped } from "../../kit/machine/clusters.ts";
import {
  AFTER_A_CRASH,
  ignoringHeartbeatField,
  type LivenessBug,
  trustingTheLeader,
} from "../liveness-bug.ts";

/** This plan takes only the state machine, so the bug goes into the nodes of its runs. */
const createLockServicePlanOn = (protocol: Untyped): ConformancePlan => {
  const plan = createLockServicePlan();
  const plain = (nodes: number) => {
    const setup = plan.setups.plain(nodes);
    const core: Untyped = createPureCore(protocol);
    return { ...setup, simulation: () => ({ ...setup.simulation(), core }) };
  };
  return { ...plan, setups: { plain } };
};

const withEndlessLeases: typeof lockService = {
  ...lockService,
  apply: {
    ...lockService.apply,
    acquire: (service, { waited: _, ...command }) => lockService.apply.acquire(service, command),
  },
};

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "a lease never ends unless its holder releases it": {
    plan: createLockServicePlan(withEndlessLeases),
    alsoDiverges: true,
    report: /has not succeeded with acquire/,
  },
  "a follower of the service takes no commit index from a heartbeat": {
    plan: createLockServicePlanOn(
      ignoringHeartbeatField(raft(lockService), "AppendEntriesRequest", "commitIndex"),
    ),
    alsoDiverges: true,
    report: /has not committed all of the leader's log/,
  },
  "the service's followers never replace their leader": {
    plan: createLockServicePlanOn(trustingTheLeader(raft(lockService))),
    report: AFTER_A_CRASH,
  },
};
