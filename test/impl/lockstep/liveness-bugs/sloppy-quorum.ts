import { mutate } from "../../../../impl/kit/protocol.ts";
import { createSloppyQuorumPlan } from "../../../../impl/replication/sloppy-quorum/conformance/sloppy-quorum-plan.mapping.ts";
import { NO_COPY } from "../../../../impl/replication/sloppy-quorum/schema.ts";
import { sloppyQuorum } from "../../../../impl/replication/sloppy-quorum/sloppy-quorum.ts";
import { ignoringMessages, type LivenessBug, skippingTimer } from "../liveness-bug.ts";

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "a node tries to hand off its hints only once": {
    plan: createSloppyQuorumPlan(
      mutate(sloppyQuorum, {
        expire: {
          handoff: (node, timer) => {
            sloppyQuorum.expire.handoff(node, timer);
            const hasHints = Object.values(node.state.hints).flatMap(Object.keys).length > 0;
            if (hasHints) node.cancel(timer);
          },
        },
      }),
    ),
    report: /has not handed off its hint/,
  },
  "no node stands in for a replica": {
    plan: createSloppyQuorumPlan(ignoringMessages(sloppyQuorum, "StandIn")),
    report: /crashed for good: .* has not succeeded with (put|delete)/,
  },
  "a coordinator forgets the slow replicas once it has answered": {
    plan: createSloppyQuorumPlan(
      skippingTimer(sloppyQuorum, "patience", ({ state }, { id }) => state.operations[id]?.isDone),
    ),
    setup: "new keys",
    nodes: 5,
    report: /have different copies/,
  },
  "a replica loses its copies when it restarts": {
    plan: createSloppyQuorumPlan(
      mutate(sloppyQuorum, {
        start: (node) => {
          for (const key of Object.keys(node.state.copies))
            node.append({ type: "Stored", key, copy: NO_COPY });
          sloppyQuorum.start?.(node);
        },
      }),
    ),
    setup: "new keys",
    alsoDiverges: true,
    report: /have different copies/,
  },
};
