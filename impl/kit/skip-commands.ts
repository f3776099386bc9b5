// Lets a restore leave out the commands for which `apply` throws.
//
// Such a command may have changed the state halfway, so catching its error is not enough. The log is
// replayed again without it. A command that does not throw is never left out, because its client
// may have been told that it ran.

import { BackupError } from "../runtime/backup-error.ts";
import type { ReplicaObserver } from "./machine/replica.ts";
import { SKIPPED_BY_RESTORE } from "./refusals.ts";
import type { Tagged } from "./schema.ts";
import { ApplyError } from "./state-machine.ts";

/** A write that threw. */
export interface FailedWrite {
  /** The index of its log entry. */
  readonly index: number;
  /** Tells it from the other writes of that entry, and from those of other replicas. */
  readonly id: string;
  readonly replica: number;
  readonly message: string;
}

const SKIPPED = { type: "refused", why: SKIPPED_BY_RESTORE } as Tagged;

/** One replay of a log, which omits some writes and notes which of the others throw. */
export class WriteFilter {
  readonly #skipped: ReadonlySet<string>;
  /** Only the first is certain, because the others ran on the state that it left. */
  failures: FailedWrite[] = [];

  constructor(skipped: readonly FailedWrite[] = []) {
    this.#skipped = new Set(skipped.map(({ id }) => id));
  }

  /** Makes the writes of an observer's replica pass through this filter. */
  attach(observer: ReplicaObserver, replica: number): void {
    let [index, offset] = [-1, 0];
    observer.runWrite = (apply) => {
      offset = observer.index() === index ? offset + 1 : 0;
      index = observer.index();
      const id = `${replica} ${index} ${offset}`;
      if (this.#skipped.has(id)) return SKIPPED;
      try {
        return apply();
      } catch (error) {
        if (!(error instanceof ApplyError)) throw error;
        this.failures.push({ index, id, replica, message: error.message });
        return SKIPPED;
      }
    };
    const restored = observer.restored.bind(observer);
    // A log may begin with obsolete records, which were replayed on an incomplete state.
    observer.restored = () => {
      restored();
      index = -1;
      this.failures = this.failures.filter((failure) => failure.replica !== replica);
    };
  }
}

/**
 * Calls `replay` until no write throws, and returns its last result.
 * @throws BackupError unless `indexes` lists exactly the entries with such a write.
 */
export const replayWithSkips = <T>(
  indexes: readonly number[],
  replay: (filter: WriteFilter) => T,
): { readonly result: T; readonly skipped: readonly FailedWrite[] } => {
  const skipped: FailedWrite[] = [];
  for (;;) {
    const filter = new WriteFilter(skipped);
    const result = replayOnce(filter, replay);
    if (result !== undefined) {
      requireAllSkipped(indexes, skipped);
      return { result, skipped };
    }
    const [first] = filter.failures;
    if (!indexes.includes(first.index))
      throw new BackupError(
        `${first.message}. The command is in entry ${first.index} of the log. Restore with an \`apply\` that checks for this case before its first edit, or leave out the commands that throw with --skip ${listIndexes([...skipped, ...filter.failures])} (\`skip\` in a program)`,
      );
    skipped.push(first);
  }
};

/** Drops the result of a failed replay here, so that its state is freed before the next one. */
const replayOnce = <T>(filter: WriteFilter, replay: (filter: WriteFilter) => T): T | undefined => {
  const result = replay(filter);
  return filter.failures.length === 0 ? result : undefined;
};

const listIndexes = (writes: readonly FailedWrite[]): string =>
  [...new Set(writes.map(({ index }) => index))].join(",");

const requireAllSkipped = (indexes: readonly number[], skipped: readonly FailedWrite[]): void => {
  const unused = indexes.find((index) => skipped.every((write) => write.index !== index));
  if (unused === undefined) return;
  const advice = skipped.length === 0 ? "Omit --skip" : `Pass --skip ${listIndexes(skipped)}`;
  throw new BackupError(
    `entry ${unused} cannot be skipped, because the backup has no command there that throws. ${advice}`,
  );
};
