import { lastIndex } from "../../../../impl/kit/log/log.ts";
import { mutate, type ProtocolMutation } from "../../../../impl/kit/protocol.ts";
import type { LeaderFollowerProtocol } from "../../../../impl/replication/leader-follower/conformance/epochs.mapping.ts";
import type { LeaderFollowerSchema } from "../../../../impl/replication/leader-follower/conformance/epochs-actions.mapping.ts";
import { createLeaderFollowerPlan } from "../../../../impl/replication/leader-follower/conformance/leader-follower-plan.mapping.ts";
import { leaderFollower } from "../../../../impl/replication/leader-follower/leader-follower.ts";
import type { LeaderFollowerState } from "../../../../impl/replication/leader-follower/schema.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import type { Store } from "../../../../impl/storage/key-value/store.ts";
import type { LockstepCase } from "../runs.ts";
import { seedSupervisedBugs } from "./supervised-bugs.ts";

const protocol = leaderFollower(keyValue) as unknown as LeaderFollowerProtocol;
const { initial, apply, receive } = protocol;

const withBug = (mistake: ProtocolMutation<LeaderFollowerSchema, LeaderFollowerState>) =>
  createLeaderFollowerPlan(mutate(protocol, mistake));

export const leaderFollowerCase: LockstepCase = {
  plan: createLeaderFollowerPlan(),
  spec: "leader-follower-epochs",
  sources: "replication/leader-follower/*.ts",
  bugs: {
    "an entry is acknowledged before it is on disk": withBug({ early: ["Stored"] }),
    "a claim is answered before its epoch is on disk": withBug({ early: ["Claimed"] }),
    "the leader waits for no follower": withBug({
      initial: (config, self) => initial({ ...config, mode: "async" }, self),
    }),
    "the node that runs a failover appoints itself": withBug({
      receive: {
        Claimed: (node, message, from) => {
          receive.Claimed(node, message, from);
          if (from === node.self) node.send(from, { type: "Lead", epoch: message.epoch });
        },
      },
    }),
    "a follower truncates its log to the commit index for a new leader": withBug({
      receive: {
        Append: (node, message, from) => {
          if (message.epoch >= node.state.epoch && node.state.leader !== from)
            node.append({ type: "Entries", after: node.state.committed, entries: [] });
          receive.Append(node, message, from);
        },
      },
    }),
    "a follower accepts entries from a replaced leader": withBug({
      receive: {
        Append: (node, message, from) =>
          receive.Append(
            node,
            { ...message, epoch: Math.max(message.epoch, node.state.epoch) },
            from,
          ),
      },
    }),
    "a follower applies entries that it has not compared": withBug({
      receive: {
        Append: (node, message, from) => {
          const { state } = node;
          if (message.epoch === state.epoch) state.agreed = lastIndex(state.log);
          receive.Append(node, message, from);
        },
      },
    }),
    "an acknowledgment from an earlier epoch counts": withBug({
      receive: {
        Stored: (node, message, from) =>
          receive.Stored(node, { ...message, epoch: node.state.epoch }, from),
      },
    }),
    "a snapshot loses the sessions, so a retried command runs twice": withBug({
      apply: {
        Installed: (state, record) => {
          apply.Installed(state, record);
          state.answered = {};
        },
      },
    }),
    "a snapshot resets the store's version": withBug({
      apply: {
        Installed: (state, record) => {
          apply.Installed(state, record);
          (state.machine as Store).version = 0;
        },
      },
    }),
    ...seedSupervisedBugs(createLeaderFollowerPlan, protocol, [
      "the supervisor drops a field of a command",
      "a snapshot in chunks loses the expiry of keys",
    ]),
  },
};
