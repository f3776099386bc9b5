// The plan of multi-leader replication, and the seeded bugs that it must detect. Held is both the
// message and the log record that carry a key's versions.
import { mutate, type ProtocolMutation } from "../../../../impl/kit/protocol.ts";
import { createMultiLeaderPlan } from "../../../../impl/replication/multi-leader/conformance/multi-leader-plan.mapping.ts";
import {
  type MultiLeaderState,
  multiLeader,
} from "../../../../impl/replication/multi-leader/multi-leader.ts";
import type { LockstepCase } from "../runs.ts";

const serve = multiLeader.serve as Exclude<typeof multiLeader.serve, (...args: never) => void>;
const withBug = (bug: ProtocolMutation<typeof multiLeader.schema, MultiLeaderState>) =>
  createMultiLeaderPlan(mutate(multiLeader, bug));

export const multiLeaderCase: LockstepCase = {
  plan: createMultiLeaderPlan(),
  spec: "multi-leader-async",
  sources: "replication/multi-leader/multi-leader.ts",
  bugs: {
    "received versions replace the local ones": withBug({
      receive: { Held: (node, message) => node.append(message) },
    }),
    "a write replaces versions that its client has not read": withBug({
      serve: { put: (node, { seen: _, ...command }, request) => serve.put(node, command, request) },
    }),
    "a write ignores the clock": withBug({
      serve: { put: (node, command, request) => serve.put(node, { ...command, now: 0 }, request) },
    }),
    "a read returns the values of another key": withBug({
      serve: {
        get: (node, command, request) => serve.get(node, { ...command, key: "k0.0" }, request),
      },
    }),
    "a checkpoint drops tombstones": withBug({
      checkpoint: (state) =>
        [...multiLeader.checkpoint(state)].map((record) => ({
          ...record,
          versions: record.versions.filter(({ value }) => value !== null),
        })),
    }),
    "a write is replicated before it is on disk": withBug({ early: ["Held"] }),
    "a retried write is applied twice": createMultiLeaderPlan({ ...multiLeader, repeatable: true }),
  },
};
