// Backups of leader-follower replication, and the first state of a cluster restored from one.
import { dropUpTo, lastIndex, rankLog } from "../../kit/log/log.ts";
import type { BackupHandlers } from "../../kit/protocol.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";
import { applyCommitted } from "./replication.ts";
import type { LeaderFollowerNode, LeaderFollowerState } from "./schema.ts";

export const createBackupHandlers = (
  machine: AnyStateMachine,
): BackupHandlers<LeaderFollowerNode, LeaderFollowerState> => ({
  leader: ({ leader }) => leader,
  // A backup must wait for the epoch's first entry, even if that is not appended yet.
  progress: ({ role, epoch, log, committed, epochStart }) =>
    role === "leader"
      ? [{ term: epoch, last: lastIndex(log) + (epochStart ? 1 : 0), committed }]
      : undefined,
  findUnconfirmedEpoch: ({ mode, epoch }) => (mode === "async" ? epoch : undefined),
  rank: ({ log }) => ({ "": rankLog(log) }),
  restore: (node) => {
    const { state, config, self } = node;
    // Any entry of a stopped node may have been acknowledged, so all of them count.
    applyCommitted(node, machine, lastIndex(state.log));
    dropUpTo(state.log, state.committed);
    // Every new node has every write, whatever mode acknowledged it.
    state.modes = [];
    state.possibleModes = [];
    // As in any new cluster, the node whose name sorts first leads.
    state.leads = [...config.nodes].sort()[0] === self;
    return state.committed;
  },
});
