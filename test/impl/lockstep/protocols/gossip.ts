// The plan of the gossip store, and the seeded bugs that it must detect.

import { createGossipPlan } from "../../../../impl/dissemination/gossip/conformance/gossip-plan.mapping.ts";
import { type GossipState, getItem, gossip } from "../../../../impl/dissemination/gossip/gossip.ts";
import { mutate, type ProtocolMutation } from "../../../../impl/kit/protocol.ts";
import type { LockstepCase } from "../runs.ts";

const { receive } = gossip;
const withBug = (bug: ProtocolMutation<typeof gossip.schema, GossipState>) =>
  createGossipPlan(mutate(gossip, bug));

export const gossipCase: LockstepCase = {
  plan: createGossipPlan(),
  spec: "gossip",
  sources: "dissemination/gossip/gossip.ts",
  specOnlyFields: ["latest", "node[].interest"],
  bugs: {
    "an old rumour is believed": withBug({
      receive: { Rumour: (node, { item }) => node.append({ type: "Stored", item }) },
    }),
    "of two writes with the same time, a node keeps the first that it gets": withBug({
      receive: {
        Item: (node, message, from) => {
          const { key, time } = message.item;
          if (getItem(node.state, key)?.time !== time) receive.Item(node, message, from);
        },
      },
    }),
    "a late item revives a deleted key": withBug({
      receive: {
        Item: (node, message, from) => {
          const { item } = message;
          if (getItem(node.state, item.key)?.value === null) node.append({ type: "Stored", item });
          else receive.Item(node, message, from);
        },
      },
    }),
    "a rumour leaves before its item is on disk": withBug({ early: ["Rumour"] }),
    "a checkpoint drops deleted keys": withBug({
      checkpoint: (state) =>
        [...gossip.checkpoint(state)].filter(({ item }) => item.value !== null),
    }),
  },
};
