import { casPaxos } from "../../../../impl/consensus/cas-paxos/cas-paxos.ts";
import { createCasPaxosPlan } from "../../../../impl/consensus/cas-paxos/conformance/cas-paxos-plan.mapping.ts";
import { type LivenessBug, withFixedQuorum } from "../liveness-bug.ts";

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "a proposer counts the votes of one fixed majority": {
    plan: createCasPaxosPlan(withFixedQuorum(casPaxos, "Accepted")),
    report: /crashed for good: .* has not succeeded with/,
  },
};
