// Derives from a store's log what it must know about the past work of its resource manager: which
// transactions have committed (commit-memory.ts), and which have names without an id (work-names.ts).
import { copyCommitMemory, createCommitMemory, rememberCommit } from "./commit-memory.ts";
import type { CommitRecord } from "./schema.ts";
import { AFTER_ALL, BEFORE_ALL, type Participant, type WorkHistory } from "./state.ts";
import { isBefore, latest } from "./transaction-id.ts";

type RecordOfType<T extends CommitRecord["type"]> = Extract<CommitRecord, { type: T }>;

export const createWorkHistory = (): WorkHistory => ({
  commits: createCommitMemory(),
  plainNamesBefore: BEFORE_ALL,
});

/** The first name with an id ends the time of plain names, whose work the log may still hold. */
export const notePrepared = (
  { work, transactions }: Participant,
  { tx, hasLogId }: RecordOfType<"prepared">,
): void => {
  if (work === undefined) return;
  if (!hasLogId) work.plainNamesBefore = AFTER_ALL;
  else if (!isBefore(work.plainNamesBefore, AFTER_ALL)) {
    const last = Object.values(transactions).reduce((max, entry) => latest(max, entry.tx), tx);
    work.plainNamesBefore = { start: last.start, number: last.number + 1 };
  }
};

export const copyWorkHistory = ({
  commits,
  plainNamesBefore,
}: NonNullable<RecordOfType<"participantCheckpoint">["work"]>): WorkHistory => ({
  commits: copyCommitMemory(commits),
  plainNamesBefore,
});

/** A checkpoint that has no history tells only of the transactions that have not ended. */
export const loadWorkHistory = (checkpoint: RecordOfType<"participantCheckpoint">): WorkHistory => {
  const { work, low, transactions, joining } = checkpoint;
  if (work !== undefined) return copyWorkHistory(work);
  const commits = createCommitMemory(low);
  for (const { tx, state } of transactions) if (state === "committed") rememberCommit(commits, tx);
  return { commits, plainNamesBefore: joining === undefined ? AFTER_ALL : BEFORE_ALL };
};
