import { createZabPlan } from "../../../../impl/consensus/zab/conformance/zab-plan.mapping.ts";
import { zab } from "../../../../impl/consensus/zab/zab.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { AFTER_A_CRASH, type LivenessBug, withFixedQuorum } from "../liveness-bug.ts";

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "a leader counts the acknowledgements of one fixed majority": {
    plan: createZabPlan(withFixedQuorum(zab(keyValue), "Ack")),
    report: AFTER_A_CRASH,
  },
};
