import { createLamportMutexPlan } from "../../../../impl/clocks/lamport-mutex/conformance/lamport-mutex-plan.mapping.ts";
import { lamportMutex } from "../../../../impl/clocks/lamport-mutex/lamport-mutex.ts";
import { firingOnce, type LivenessBug } from "../liveness-bug.ts";

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "a lost message is repeated only once": {
    plan: createLamportMutexPlan(firingOnce(lamportMutex, "again")),
    report: /clients wait for a free lock/,
  },
};
