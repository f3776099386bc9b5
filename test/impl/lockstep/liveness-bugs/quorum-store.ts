import { mutate } from "../../../../impl/kit/protocol.ts";
import { createQuorumStorePlan } from "../../../../impl/replication/quorum-store/conformance/quorum-store-plan.mapping.ts";
import { store } from "../../../../impl/replication/quorum-store/store.ts";
import { type LivenessBug, withFixedQuorum } from "../liveness-bug.ts";

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "a coordinator counts the answers of one fixed quorum": {
    plan: createQuorumStorePlan(withFixedQuorum(store, "Stored")),
    report: /crashed for good: .* has not succeeded with/,
  },
  "a request with its own quorums waits for one fixed replica": {
    plan: createQuorumStorePlan(
      mutate(store, {
        receive: {
          Stored: (node, message, from) => {
            const needsAll = node.state.operations[message.op.number]?.w === 3;
            if (needsAll || from !== "c") store.receive.Stored(node, message, from);
          },
        },
      }),
    ),
    setup: "own quorums that overlap",
    report: /crashed for good: .* has not succeeded with/,
  },
};
