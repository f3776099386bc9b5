import { byzantineBroadcast } from "../../../../impl/consensus/byzantine-broadcast/byzantine-broadcast.ts";
import { createByzantineBroadcastPlan } from "../../../../impl/consensus/byzantine-broadcast/conformance/byzantine-broadcast-plan.mapping.ts";
import { firingOnce, ignoringMessages, type LivenessBug } from "../liveness-bug.ts";

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "a node asks only once for what it has missed": {
    plan: createByzantineBroadcastPlan(firingOnce(byzantineBroadcast, "again")),
    nodes: 4,
    report: /has not delivered broadcast/,
  },
  "a node never repeats its Send once it is ready": {
    plan: createByzantineBroadcastPlan(
      ignoringMessages(byzantineBroadcast, "Ask", ({ state, self }, { sender, name }) => {
        const broadcast = state[JSON.stringify([sender, name])];
        return sender === self && broadcast !== undefined && broadcast.ready !== null;
      }),
    ),
    nodes: 4,
    report: /has not delivered broadcast/,
  },
};
