// The leader's two recurring steps: after each response from a follower, and at each heartbeat.

import { isClusterCommand } from "../../kit/log/cluster-commands.ts";
import { termAt } from "../../kit/log/log.ts";
import type { Tagged } from "../../kit/schema.ts";
import { type AnyStateMachine, applyCommand } from "../../kit/state-machine.ts";
import { deepCopy } from "../../kit/values.ts";
import { becomeFollower } from "./election.ts";
import { advanceTransfer, expireTransfer, leaveCluster } from "./leadership-transfer.ts";
import { advanceMembership, describeMembers, hasLeft } from "./membership.ts";
import { advanceCommitIndex, majorityValue, replicate, serveReads } from "./replication.ts";
import { releaseSnapshotIfUnused } from "./snapshots.ts";
import type { RaftNode } from "./state.ts";

/** Commits, serves reads and continues other work after a node has responded. */
export const advanceLeader = (node: RaftNode, machine: AnyStateMachine): void => {
  const { state } = node;
  const replicatedIndex = majorityValue(node, "matchIndex");
  // A majority alone does not protect entries of earlier terms. They commit with one of this term.
  if (termAt(state.log, replicatedIndex) === state.currentTerm)
    advanceCommitIndex(node, machine, replicatedIndex);
  serveReads(
    node,
    ({ command }): Tagged =>
      isClusterCommand(machine, command)
        ? describeMembers(node)
        : deepCopy(applyCommand(machine, state.machine, deepCopy(command))),
  );
  advanceMembership(node);
  if (hasLeft(node)) return leaveCluster(node);
  advanceTransfer(node);
  replicate(node, false);
};

export const onHeartbeatTimer = (node: RaftNode): void => {
  const { state, config } = node;
  state.unheard = majorityValue(node, "round") < state.beat ? state.unheard + 1 : 0;
  // Without responses from a majority this leader may be deposed, so free its clients to move on.
  if (state.unheard * config.heartbeat[0] > config.election[1]) return becomeFollower(node, null);
  state.beat = state.round + 1;
  // A snapshot chunk that is still unacknowledged may be lost, so allow a resend.
  for (const id in state.peers) {
    state.peers[id].isBusy = false;
    state.peers[id].silence++;
  }
  expireTransfer(node);
  releaseSnapshotIfUnused(node, (10 * config.election[1]) / config.heartbeat[0]);
  replicate(node, true);
  advanceTransfer(node);
  node.expireIn({ type: "heartbeat" }, config.heartbeat);
};
