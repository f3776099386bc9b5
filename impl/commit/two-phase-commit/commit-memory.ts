// Remembers which transactions have committed, after the protocol itself has forgotten them.
//
// Presumed abort forgets a commit once all stores have acknowledged it. But a resource manager can
// lose that commit, and list the work as prepared again. To presume an abort would then undo one
// part of a committed transaction. So the nodes keep their latest commits, also in checkpoints.
//
// Spec: specs/commit/two-phase-commit/two-phase-commit-replacement.ts, with `losesCommits`.
import {
  isBefore,
  latest,
  parseKey,
  type TransactionId,
  type TransactionKey,
  toKey,
} from "./transaction-id.ts";

export interface CommitMemory {
  /** The latest commits, oldest first. */
  keys: TransactionKey[];
  /** From this transaction on, `keys` has every commit. */
  horizon: TransactionId;
}

/** The form of a memory in a checkpoint. */
interface SavedMemory {
  readonly keys: readonly string[];
  readonly horizon: TransactionId;
}

/** A node remembers at most this many commits. It then forgets the older half. */
export const MAX_REMEMBERED = 20_000;

export const createCommitMemory = (
  horizon: TransactionId = { start: 0, number: 0 },
): CommitMemory => ({ keys: [], horizon });

export const copyCommitMemory = ({ keys, horizon }: SavedMemory): CommitMemory => ({
  keys: [...keys] as TransactionKey[],
  horizon,
});

export const rememberCommit = (memory: CommitMemory, tx: TransactionId): void => {
  if (memory.keys.push(toKey(tx)) <= MAX_REMEMBERED) return;
  for (const key of memory.keys.splice(0, MAX_REMEMBERED / 2)) {
    const { start, number } = parseKey(key);
    memory.horizon = latest(memory.horizon, { start, number: number + 1 });
  }
};

export const recallCommit = (
  memory: CommitMemory | undefined,
  tx: TransactionId,
): "committed" | "forgotten" | "not committed" => {
  if (memory === undefined) return "not committed";
  if (memory.keys.includes(toKey(tx))) return "committed";
  return isBefore(tx, memory.horizon) ? "forgotten" : "not committed";
};
