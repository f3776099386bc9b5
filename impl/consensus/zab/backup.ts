// Backups of Zab, and the first state of a cluster that is restored from one.
import type { BackupHandlers } from "../../kit/protocol.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";
import { ZERO_BALLOT } from "../ballot.ts";
import { deliver } from "./follower.ts";
import { lastZxid } from "./history.ts";
import type { ZabNode, ZabState } from "./schema.ts";

export const createBackupHandlers = (
  machine: AnyStateMachine,
): BackupHandlers<ZabNode, ZabState> => ({
  leader: ({ leader }) => leader,
  progress: ({ phase, leader, acceptedEpoch, history, delivered }, self) =>
    phase === "broadcast" && leader === self
      ? [{ term: acceptedEpoch.round, last: lastZxid(history).at, committed: delivered }]
      : undefined,
  // This is the order of `isMoreRecent`.
  rank: ({ currentEpoch: { round, leader }, history }) => {
    const { epoch, at } = lastZxid(history);
    return { "": { term: round, order: [round, leader, epoch.round, epoch.leader, at] } };
  },
  restore: (node) => {
    const { state } = node;
    // Any transaction of a stopped node may have been acknowledged, so all of them count.
    deliver(node, machine, lastZxid(state.history).at);
    state.history = { base: { epoch: ZERO_BALLOT, at: state.delivered }, transactions: [] };
    state.acceptedEpoch = ZERO_BALLOT;
    state.currentEpoch = ZERO_BALLOT;
    return state.delivered;
  },
});
