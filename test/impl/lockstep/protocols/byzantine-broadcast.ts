// The plan of Byzantine broadcast, and the seeded bugs that it must detect.
import {
  type ByzantineBroadcastState,
  byzantineBroadcast,
} from "../../../../impl/consensus/byzantine-broadcast/byzantine-broadcast.ts";
import { createByzantineBroadcastPlan } from "../../../../impl/consensus/byzantine-broadcast/conformance/byzantine-broadcast-plan.mapping.ts";
import { mutate, type ProtocolMutation } from "../../../../impl/kit/protocol.ts";
import type { LockstepCase } from "../runs.ts";

const { receive } = byzantineBroadcast;
const withBug = (
  bug: ProtocolMutation<typeof byzantineBroadcast.schema, ByzantineBroadcastState>,
) => createByzantineBroadcastPlan(mutate(byzantineBroadcast, bug));

export const byzantineBroadcastCase: LockstepCase = {
  plan: createByzantineBroadcastPlan(),
  spec: "byzantine-broadcast",
  sources: "consensus/byzantine-broadcast/byzantine-broadcast.ts",
  bugs: {
    "a node that is ready counts twice": withBug({
      receive: {
        Ready: (node, message, from) => {
          for (const name of [from, `${from} again`]) receive.Ready(node, message, name);
        },
      },
    }),
    "an echo that arrives again counts again": withBug({
      receive: {
        Echo: (node, message, from) => {
          const { echoes = {} } = node.state[JSON.stringify([message.sender, message.name])] ?? {};
          receive.Echo(node, message, from in echoes ? `${from} again` : from);
        },
      },
    }),
    "a node takes any echo for the message of a correct sender": withBug({
      receive: {
        Echo: (node, message, from) => {
          const { sender, name, value } = message;
          receive.Send(node, { type: "Send", name, value }, sender);
          receive.Echo(node, message, from);
        },
      },
    }),
    "a node echoes each value of a lying sender": withBug({
      receive: {
        Send: (node, message, from) => {
          const { name, value } = message;
          receive.Send(node, message, from);
          node.sendAll(node.config.nodes, { type: "Echo", sender: from, name, value });
        },
      },
    }),
    "an echo leaves before it is on disk": withBug({ early: ["Echo"] }),
    "a checkpoint forgets what a node is ready for": withBug({
      checkpoint: (state) =>
        [...byzantineBroadcast.checkpoint(state)].filter(({ type }) => type !== "BecameReady"),
    }),
  },
};
