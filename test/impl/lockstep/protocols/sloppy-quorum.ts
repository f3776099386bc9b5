import { mutate, type ProtocolMutation } from "../../../../impl/kit/protocol.ts";
import { createSloppyQuorumPlan } from "../../../../impl/replication/sloppy-quorum/conformance/sloppy-quorum-plan.mapping.ts";
import type {
  SloppyQuorumState,
  sloppyQuorumSchema,
} from "../../../../impl/replication/sloppy-quorum/schema.ts";
import { sloppyQuorum } from "../../../../impl/replication/sloppy-quorum/sloppy-quorum.ts";
import type { LockstepCase } from "../runs.ts";

const { receive, expire, checkpoint } = sloppyQuorum;
const serve = sloppyQuorum.serve as Exclude<typeof sloppyQuorum.serve, (...args: never) => unknown>;

const withBug = (mistake: ProtocolMutation<typeof sloppyQuorumSchema, SloppyQuorumState>) =>
  createSloppyQuorumPlan(mutate(sloppyQuorum, mistake));

export const sloppyQuorumCase: LockstepCase = {
  plan: createSloppyQuorumPlan(),
  spec: "hinted-handoff",
  sources: "replication/sloppy-quorum/*.ts",
  bugs: {
    "a copy is confirmed before it is on disk": withBug({ early: ["Stored"] }),
    "a handoff is confirmed before it is on disk": withBug({ early: ["HandedOff"] }),
    "a write waits for one replica at every level": withBug({
      serve: {
        put: (node, command, request) => serve.put(node, { ...command, level: "one" }, request),
      },
    }),
    "a hint replaces a newer copy": withBug({
      receive: {
        HandOff: (node, message, from) => {
          node.append({ type: "Stored", key: message.key, copy: message.copy });
          receive.HandOff(node, message, from);
        },
      },
    }),
    "a late confirmation deletes a newer hint": withBug({
      receive: {
        HandedOff: (node, { key }, from) => {
          if (node.state.hints[from]?.[key]) node.append({ type: "HandedOff", replica: from, key });
        },
      },
    }),
    "a checkpoint leaves out the hints": withBug({
      checkpoint: (state) => [...checkpoint(state)].filter(({ type }) => type !== "Hinted"),
    }),
    "one node stands in for two replicas": withBug({
      expire: {
        patience: (node, timer) => {
          const operation = node.state.operations[timer.id];
          if (operation) operation.asked = [];
          expire.patience(node, timer);
        },
      },
    }),
    "a read returns a copy without repairing the replicas that lack it": withBug({
      receive: {
        Found: (node, message, from) => {
          const operation = node.state.operations[message.id];
          if (operation?.phase === "read" && operation.copy.time === 0)
            operation.copy = { ...operation.copy, by: message.copy.by };
          receive.Found(node, message, from);
        },
      },
    }),
    "a write ignores the client's timestamp": withBug({
      serve: { put: (node, command, request) => serve.put(node, { ...command, now: 0 }, request) },
    }),
    "a checkpoint leaves out the deleted keys": withBug({
      checkpoint: (state) =>
        [...checkpoint(state)].filter(
          (record) => record.type !== "Stored" || record.copy.value !== null,
        ),
    }),
  },
};
