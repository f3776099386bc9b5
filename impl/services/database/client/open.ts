// The database's client, which runs transactions and retries them when they are aborted.
//
// `transaction.ts` buffers a transaction's writes. Each attempt (`attempt.ts`) reads and commits
// through `locking.ts` or `snapshots.ts`, and finds shards through `routes.ts`. `cleanup.ts`
// finishes transactions in the background. `range-moves.ts` and `members.ts` manage the cluster.

import { rangeTable } from "../../../partitioning/range-partitioning/range-table.ts";
import { defineLimit } from "../../../runtime/limit.ts";
import { listOptionNames, rejectUnknownOptions } from "../../../runtime/unknown-options.ts";
import type { Isolation } from "../directory.ts";
import { Attempt, type RetriableAttempt } from "./attempt.ts";
import { AbandonedTransactions, BackgroundCleanup } from "./cleanup.ts";
import type { ClientContext } from "./context.ts";
import { type AbortReason, Again, TransactionFailed, toTransactionFailure } from "./errors.ts";
import type { DirectoryAnswer, GroupClient } from "./group-client.ts";
import { createLockingAttempt } from "./locking.ts";
import {
  addMember,
  listMembers,
  type Member,
  type MembershipOptions,
  removeMember,
} from "./members.ts";
import { moveRange, resumeStalledMoves } from "./range-moves.ts";
import { Routes, type RoutingTable } from "./routes.ts";
import { createSnapshotAttempt } from "./snapshots.ts";
import { backoff, realTime, type Timing } from "./timing.ts";
import { beginTransaction, type Transaction } from "./transaction.ts";

/** Options of `Database.transaction`. */
export interface TransactionOptions {
  /**
   * Milliseconds after which the transaction stops waiting and retrying, and can lose its locks to
   * one that waits for them (default: 30,000).
   */
  readonly patienceMs?: number;
  /** Called with the reason for the abort before each retry. */
  readonly onRetry?: (reason: AbortReason) => void;
}

const TRANSACTION_OPTION_NAMES = listOptionNames<TransactionOptions>({
  patienceMs: true,
  onRetry: true,
});

/** A range of keys, and the shard that owns it. */
export interface Range {
  /** The first key. The range ends where the next one begins. */
  readonly from: string;
  /** The number of the shard that owns the range. */
  readonly shard: number;
  /** Whether the range is still being moved to that shard. */
  readonly isMoving: boolean;
}

/** A client of the database. */
export interface Database {
  /**
   * Runs the function as a transaction. It runs again if it conflicts with other transactions, so
   * it should have no other side effects. An error that it throws aborts the transaction and is
   * rethrown. Rejects with `TransactionFailed` if it did not commit, or if the outcome is unknown.
   */
  transaction<T>(run: (tx: Transaction) => Promise<T>, options?: TransactionOptions): Promise<T>;
  /** Returns the isolation level, which is fixed at the first start. */
  isolation(): Promise<Isolation>;
  /** Returns all key ranges in order. */
  ranges(): Promise<Range[]>;
  /** Splits a range in two. The second one begins with `key`. */
  split(key: string): Promise<void>;
  /** Merges the range that begins with `key` into the one before it. Both must be in one shard. */
  merge(key: string): Promise<void>;
  /** Moves the range that begins with `key` to another shard. */
  move(key: string, shard: number): Promise<void>;
  /** Returns the nodes of the cluster. */
  members(): Promise<Member[]>;
  /**
   * Adds a node that was started with `join`. Resolves once it has caught up and votes in all
   * groups. It is safe to repeat.
   */
  addMember(id: string, address: string, options?: MembershipOptions): Promise<void>;
  /** Removes a node from all groups. It can be stopped afterwards. */
  removeMember(id: string, options?: MembershipOptions): Promise<void>;
  /** Waits briefly for commits to finish in the background, and disconnects or stops the node. */
  close(): Promise<void>;
}

/** How long `close` waits for background work. Other clients can finish what is left. */
const CLOSE_TIMEOUT_MS = 2_000;

export interface OpenOptions {
  /** Closes the connection, or stops the local node. */
  readonly close: () => Promise<void>;
  /**
   * The isolation level that the program relies on. If the database has another, every call fails.
   */
  readonly isolation?: Isolation | undefined;
  readonly time?: Timing;
}

export const openDatabase = (
  ask: GroupClient,
  { close, isolation: expected, time = realTime }: OpenOptions,
): Database => {
  const routes = new Routes(ask);
  const endings = new BackgroundCleanup(ask, time);
  const context: ClientContext = {
    ask,
    time,
    routes,
    endings,
    abandoned: new AbandonedTransactions({ ask, time }),
  };

  /** Waits until the database is initialised and the shards have taken their first ranges. */
  const awaitInitialised = async (): Promise<RoutingTable> => {
    for (let round = 4; ; round++) {
      const table = await routes.table();
      if (table.ranges.length > 0 && table.isolation !== (expected ?? table.isolation))
        throw new RangeError(
          `isolation: the database was created with ${table.isolation}, but ${expected} was requested`,
        );
      if (table.ranges.some(({ owner, source }) => owner === source))
        await resumeStalledMoves(context);
      else if (table.ranges.length > 0) return table;
      await backoff(context, round);
      await routes.table(true);
    }
  };

  /**
   * Enforces the deadline in `sleep`, which every wait for a range calls between its requests.
   * waiting.ts enforces it for locks. That is safe, because no such wait follows the commit.
   */
  const withDeadline = (deadline: number): ClientContext => {
    const sleep: Timing["sleep"] = async (delayMs) => {
      if (time.now() >= deadline)
        throw new TransactionFailed(
          "aborted",
          "patienceMs ran out while waiting for a moving range",
        );
      await time.sleep(delayMs);
    };
    return { ...context, time: { ...time, sleep }, deadline };
  };

  const attempt = async <T>(
    attemptContext: ClientContext,
    startMs: number,
    run: (tx: Transaction) => Promise<T>,
    contested: Set<string>,
    lastReason?: AbortReason,
  ): Promise<T> => {
    const { isolation } = await awaitInitialised();
    if (lastReason === "moved") await resumeStalledMoves(attemptContext);
    return runAttempt(
      (isolation === "serializable" ? createLockingAttempt : createSnapshotAttempt)(
        new Attempt(attemptContext, startMs),
      ),
      run,
      contested,
    );
  };

  const transaction: Database["transaction"] = async (run, options = {}) => {
    rejectUnknownOptions(options, TRANSACTION_OPTION_NAMES);
    const { patienceMs = 30_000, onRetry } = options;
    const startMs = time.now();
    let reason: AbortReason | undefined;
    const contested = new Set<string>();
    for (let round = 1; ; round++) {
      try {
        return await attempt(withDeadline(startMs + patienceMs), startMs, run, contested, reason);
      } catch (error) {
        if (!(error instanceof Again)) throw toTransactionFailure(error);
        reason = error.reason;
        if (time.now() - startMs >= patienceMs)
          throw new TransactionFailed("aborted", `gave up after ${round} attempts (${reason})`);
        onRetry?.(reason);
        await backoff(context, round + 1, 1_000);
      }
    }
  };

  const changeRanges = async (
    command: Parameters<GroupClient["directory"]>[0],
  ): Promise<RoutingTable> => {
    await awaitInitialised();
    const answer: DirectoryAnswer = await ask.directory(command);
    if (answer.type === "impossible") throw new RangeError(answer.why);
    return routes.table(true);
  };

  return {
    transaction,
    isolation: async () => (await awaitInitialised()).isolation,
    ranges: async () => {
      await awaitInitialised();
      const { ranges } = await routes.table(true);
      return ranges.map(({ from, owner, source }) => ({
        from,
        shard: owner,
        isMoving: source !== null,
      }));
    },
    split: async (key) => void (await changeRanges({ type: "split", key })),
    merge: async (key) => void (await changeRanges({ type: "merge", key })),
    move: async (key, to) => {
      const { ranges } = await changeRanges({ type: "move", key, to });
      const range = rangeTable.rangeOf(ranges, key);
      await moveRange(context, range, rangeTable.untilOf(ranges, range));
      await routes.table(true);
    },
    members: async () => (await awaitInitialised()) && listMembers(context),
    addMember: async (id, address, options) =>
      (await awaitInitialised()) && addMember(context, id, address, options),
    removeMember: async (id, options) =>
      (await awaitInitialised()) && removeMember(context, id, options),
    close: async () => {
      await endings.settled(CLOSE_TIMEOUT_MS);
      await close();
    },
  };
};

/** Each lock that a retry takes first needs a request, so large transactions take only some. */
const MAX_KEYS_LOCKED_FIRST = defineLimit("database.maxKeysLockedFirst", 64, { tiny: 0 });

/**
 * Runs the user's function once, and then commits or aborts. It first locks the `contested` keys,
 * and adds to them if it loses against another transaction. All retries take these locks in key
 * order, so they queue instead of deadlocking again.
 */
const runAttempt = async <T>(
  isolated: RetriableAttempt,
  run: (tx: Transaction) => Promise<T>,
  contested: Set<string>,
): Promise<T> => {
  let failure: unknown;
  // A database error aborts the attempt, even if the user's function catches it.
  const monitored: typeof isolated = {
    ...isolated,
    read: (...args) =>
      isolated.read(...args).catch((error: unknown) => {
        failure ??= error;
        throw error;
      }),
  };
  const { transaction, writes, updatedKeys, requestedKeys, end } = beginTransaction(monitored);
  try {
    await isolated.lockFirst([...contested].sort());
    const result = await run(transaction);
    await end();
    if (failure !== undefined) throw failure;
    await isolated.commit(writes());
    return result;
  } catch (error) {
    await end();
    isolated.abort();
    const cause = failure ?? error;
    if (cause instanceof Again && (cause.reason === "deadlock" || cause.reason === "conflict")) {
      // A function that failed in a read has not shown yet which of its keys it writes.
      const keys = failure === undefined ? updatedKeys() : [...updatedKeys(), ...requestedKeys()];
      for (const key of keys) if (contested.size < MAX_KEYS_LOCKED_FIRST.value) contested.add(key);
    }
    throw cause;
  }
};
