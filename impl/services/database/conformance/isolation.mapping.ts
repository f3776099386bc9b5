// Checks what transactions read and commit against one list of all commits. It knows nothing of
// shards, locks or ranges, so it also finds a mistake that a shard and its model have in common, or
// that a client makes.
import type { Mismatch } from "../../../../specs/language/index.ts";
import { compareAsJson } from "../../../kit/conformance/reference-machine.mapping.ts";
import type { Span } from "../../../transactions/two-phase-locking/lock-manager.ts";
import type { KeyValue } from "../schema.ts";
import { KEYS, listKeysIn } from "./keys.mapping.ts";

export interface CommittedTransaction {
  readonly name: string;
  /** The commit number, or 0 with serializable isolation. */
  readonly at: number;
  readonly writes: ReadonlyMap<string, string | null>;
}

/** The rows that a shard returned for a span. */
export interface FoundRows extends Span {
  readonly rows: readonly KeyValue[];
}

interface LockedRead {
  readonly name: string;
  readonly keys: readonly string[];
  /** The number of transactions that had committed at the time of the read. */
  readonly earlierCommits: number;
}

export class IsolationCheck {
  /** In the order of the decisions. */
  readonly commits: CommittedTransaction[] = [];
  /** For each key, the latest snapshot in which it was read. */
  readonly #latestSnapshots = new Map<string, number>();
  readonly #lockedReads: LockedRead[] = [];
  readonly #keys: readonly string[];

  constructor(keys = KEYS) {
    this.#keys = keys;
  }

  /** Lists the rows in a span as of a snapshot, or after all commits so far. */
  listRows(span: Span, snapshot = Infinity): KeyValue[] {
    return listKeysIn(this.#keys, span).flatMap((key) => {
      const writer = this.commits.findLast(({ at, writes }) => at <= snapshot && writes.has(key));
      const value = writer?.writes.get(key) ?? null;
      return value === null ? [] : [{ key, value }];
    });
  }

  /** A snapshot has the writes of all transactions whose commit number is not greater than it. */
  checkSnapshotRead(snapshot: number, found: FoundRows): Mismatch[] {
    for (const key of listKeysIn(this.#keys, found))
      this.#latestSnapshots.set(key, Math.max(snapshot, this.#latestSnapshots.get(key) ?? 0));
    return compareAsJson(`snapshot[${snapshot}].rows`, found.rows, this.listRows(found, snapshot));
  }

  /** A read that takes a lock sees every decided commit, even if its client has not finished it. */
  checkLockedRead(name: string, found: FoundRows): Mismatch[] {
    this.#lockedReads.push({
      name,
      keys: listKeysIn(this.#keys, found),
      earlierCommits: this.commits.length,
    });
    return compareAsJson(`transaction[${name}].rows`, found.rows, this.listRows(found));
  }

  /** `snapshot` is null with serializable isolation. */
  checkCommit(commit: CommittedTransaction, snapshot: number | null): Mismatch[] {
    const { name, at, writes } = commit;
    const keys = [...writes.keys()];
    const listWriters = (commits: readonly CommittedTransaction[], among: readonly string[]) =>
      commits.filter((other) => among.some((key) => other.writes.has(key))).map(({ name }) => name);
    const newer = this.commits.filter((other) => snapshot !== null && other.at > snapshot);
    const violations = {
      // Serializability: a transaction could have done all its reads at the moment of its commit.
      overwritersOfItsReads: this.#lockedReads
        .filter((read) => read.name === name)
        .flatMap((read) => listWriters(this.commits.slice(read.earlierCommits), read.keys)),
      // Snapshot isolation: the first committer wins, and no snapshot changes once it was read.
      writersSinceItsSnapshot: listWriters(newer, keys),
      keysReadWithoutItsWrites: keys.filter((key) => (this.#latestSnapshots.get(key) ?? -1) >= at),
    };
    this.commits.push(commit);
    return Object.entries(violations).flatMap(([field, list]) =>
      compareAsJson(`transaction[${name}].${field}`, list, []),
    );
  }
}
