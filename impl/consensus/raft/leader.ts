// What a leader does when it is answered, and at each heartbeat.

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

/** Others have stored more, or confirmed that this node leads. */
export const advanceLeader = (node: RaftNode, machine: AnyStateMachine): void => {
  const { state } = node;
  const stored = majorityValue(node, "matchIndex");
  // Entries of earlier terms are committed with one of this term: a majority alone does not protect them.
  if (termAt(state.log, stored) === state.currentTerm) advanceCommitIndex(node, machine, stored);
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
  // A leader that no majority answers may have been replaced: its clients had better ask others.
  if (state.unheard * config.heartbeat[0] > config.election[1]) return becomeFollower(node, null);
  state.beat = state.round + 1;
  // A piece that has not been answered by now may be lost.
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
