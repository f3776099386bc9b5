// Backups of Multi-Paxos, and the first state of a cluster that is restored from one.
import type { BackupHandlers } from "../../kit/protocol.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";
import { BackupError } from "../../runtime/backup-error.ts";
import { type Ballot, isBefore, isSame, ZERO_BALLOT } from "../ballot.ts";
import { applyLearned } from "./replica.ts";
import type { MultiPaxosNode, MultiPaxosState, Vote } from "./schema.ts";

interface VoteRecord extends Vote {
  readonly type: "Accepted";
  readonly slot: number;
}

export const createBackupHandlers = (
  machine: AnyStateMachine,
): BackupHandlers<MultiPaxosNode, MultiPaxosState> => ({
  leader: ({ leader }) => leader,
  progress: (state) => {
    const { role, promised, executed, next } = state;
    const last = lastSlotOfBallot(state, promised);
    // A new leader's log lacks the slots that it took over, until it has accepted them itself.
    const isBehind = last === executed && next > executed + 1;
    return role === "leader" && !isBehind
      ? [{ term: promised.round, last, committed: executed }]
      : undefined;
  },
  folderWarning:
    "a stopped node of multi-paxos does not know which of its latest votes were chosen, so a restore " +
    "applies them all. Pass it the backups of all surviving nodes",
  requireData: (records, node) => {
    let isJoining = false;
    for (const { type } of records)
      if (type === "Joining" || type === "Joined") isJoining = type === "Joining";
    if (isJoining)
      throw new BackupError(
        `node ${node} had lost its disk and had not caught up. Back up another node`,
      );
  },
  rank: (state, { committed }) => {
    const votes = Object.entries(state.votes)
      .map(([slot, vote]): VoteRecord => ({ type: "Accepted", slot: Number(slot), ...vote }))
      .filter(({ slot }) => slot > state.executed);
    const term = votes.reduce(
      (max, { ballot }) => Math.max(max, ballot.round),
      state.votes[state.executed]?.ballot.round ?? 0,
    );
    const gap = findFirstGap(state);
    const warning =
      committed === null && votes.some(({ slot }) => slot > gap)
        ? `No backup has slot ${gap}, so the commands after it are left out.`
        : undefined;
    return { "": { term, order: [state.executed], votes, warning } };
  },
  // As in phase 1, the vote with the highest ballot wins each slot, here by being applied last.
  mergeVotes: (votes) =>
    (votes as readonly VoteRecord[]).toSorted(
      (a, b) => Number(isBefore(b.ballot, a.ballot)) - Number(isBefore(a.ballot, b.ballot)),
    ),
  restore: ({ state }, { committed }) => {
    // Any vote of a stopped node may have been acknowledged, so all of them count.
    applyLearned(state, machine, committed?.[0] ?? findFirstGap(state) - 1);
    state.votes = {};
    state.promised = ZERO_BALLOT;
    return state.executed;
  },
});

/** Returns the end of the unbroken run of votes in this ballot that follows the executed slots. */
const lastSlotOfBallot = ({ votes, executed }: MultiPaxosState, ballot: Ballot): number => {
  let slot = executed;
  while (slot + 1 in votes && isSame(votes[slot + 1].ballot, ballot)) slot++;
  return slot;
};

/** Returns the first slot that is not executed and has no vote. */
const findFirstGap = ({ votes, executed }: MultiPaxosState): number => {
  let slot = executed + 1;
  while (slot in votes) slot++;
  return slot;
};
