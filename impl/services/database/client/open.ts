// The database as a program uses it, whichever way its nodes are asked.
import { rangeTable } from "../../../partitioning/range-table.ts";
import type { Isolation } from "../directory.ts";
import { Attempt } from "./attempt.ts";
import { AbandonedTransactions, BackgroundCleanup } from "./cleanup.ts";
import type { ClientContext } from "./context.ts";
import { Again, type Reason, TransactionFailed, toTransactionFailure } from "./errors.ts";
import type { DirectoryAnswer, GroupClient } from "./group-client.ts";
import { createLockingAttempt } from "./locking.ts";
import { addMember, listMembers, type Member, removeMember } from "./members.ts";
import { moveRange, resumeStalledMoves } from "./range-moves.ts";
import { Routes, type RoutingTable } from "./routes.ts";
import { createSnapshotAttempt } from "./snapshots.ts";
import { backoff, realTime, type Timing } from "./timing.ts";
import { beginTransaction, type Transaction } from "./transaction.ts";

export interface TransactionOptions {
  /** Milliseconds after which it no longer waits for others, and is not tried again: 30,000. */
  readonly patienceMs?: number;
  /** Is told why the transaction was aborted, before it is tried again. */
  readonly onRetry?: (reason: Reason) => void;
}

export interface Range {
  /** The first key. The range ends where the next one begins. */
  readonly from: string;
  readonly shard: number;
  readonly isMoving: boolean;
}

export interface Database {
  /**
   * Runs the function as a transaction. If it is aborted because of others it runs again, so it should do nothing but read and write
   * here. What it throws aborts the transaction, and is thrown on. Rejects with `TransactionFailed` if it did not commit, or if that is
   * not known.
   */
  transaction<T>(run: (tx: Transaction) => Promise<T>, options?: TransactionOptions): Promise<T>;
  isolation(): Promise<Isolation>;
  ranges(): Promise<Range[]>;
  /** Cuts the range in two: the second one begins with the key. */
  split(key: string): Promise<void>;
  /** Joins the range that begins with the key and the one before it. Both have to be in the same shard. */
  merge(key: string): Promise<void>;
  /** Moves the range that begins with the key to another shard. */
  move(key: string, shard: number): Promise<void>;
  members(): Promise<Member[]>;
  /** Done when the node, which has been started with `join`, has caught up and votes in all groups. Can be asked again. */
  addMember(id: string, address: string): Promise<void>;
  /** The node can be stopped afterwards. */
  removeMember(id: string): Promise<void>;
  /** Waits for the end of what is being committed, and lets go of the nodes. */
  close(): Promise<void>;
}

/** Milliseconds to wait for that at most: others can go on with it. */
const CLOSE_TIMEOUT_MS = 2_000;

export interface OpenOptions {
  /** How to let go of the nodes. */
  readonly close: () => Promise<void>;
  /** What the program relies on: a database of another isolation refuses everything. */
  readonly isolation?: Isolation | undefined;
  readonly time?: Timing;
}

export const openDatabase = (
  ask: GroupClient,
  { close, isolation: expected, time = realTime }: OpenOptions,
): Database => {
  const routes = new Routes(ask);
  const endings = new BackgroundCleanup(ask, time);
  const surroundings: ClientContext = {
    ask,
    time,
    routes,
    endings,
    abandoned: new AbandonedTransactions({ ask, time }),
  };

  /** Once the database is founded, and its first ranges are taken. */
  const founded = async (): Promise<RoutingTable> => {
    for (let turn = 4; ; turn++) {
      const table = await routes.table();
      if (table.ranges.length > 0 && table.isolation !== (expected ?? table.isolation))
        throw new RangeError(
          `isolation: the database was founded as ${table.isolation}, not as ${expected}`,
        );
      if (table.ranges.some(({ owner, source }) => owner === source))
        await resumeStalledMoves(surroundings);
      else if (table.ranges.length > 0) return table;
      await backoff(surroundings, turn);
      await routes.table(true);
    }
  };

  /** Every wait for a lock or a range sleeps between its questions, and none comes after the commit. */
  const patientUntil = (deadline: number): ClientContext => {
    const sleep: Timing["sleep"] = async (milliseconds) => {
      if (time.now() >= deadline)
        throw new TransactionFailed(
          "aborted",
          "patienceMs ran out while it waited for a lock or a moving range",
        );
      await time.sleep(milliseconds);
    };
    return { ...surroundings, time: { ...time, sleep } };
  };

  const attempt = async <T>(
    own: ClientContext,
    since: number,
    run: (tx: Transaction) => Promise<T>,
    before?: Reason,
  ): Promise<T> => {
    const { isolation } = await founded();
    if (before === "moved") await resumeStalledMoves(own);
    return runAttempt(
      (isolation === "serializable" ? createLockingAttempt : createSnapshotAttempt)(
        new Attempt(own, since),
      ),
      run,
    );
  };

  const transaction: Database["transaction"] = async (
    run,
    { patienceMs = 30_000, onRetry } = {},
  ) => {
    const since = time.now();
    let reason: Reason | undefined;
    for (let turn = 1; ; turn++) {
      try {
        return await attempt(patientUntil(since + patienceMs), since, run, reason);
      } catch (error) {
        if (!(error instanceof Again)) throw toTransactionFailure(error);
        reason = error.reason;
        if (time.now() - since >= patienceMs)
          throw new TransactionFailed("aborted", `${reason}, at the end of ${turn} tries`);
        onRetry?.(reason);
        await backoff(surroundings, turn + 1, 1_000);
      }
    }
  };

  const change = async (
    command: Parameters<GroupClient["directory"]>[0],
  ): Promise<RoutingTable> => {
    await founded();
    const answer: DirectoryAnswer = await ask.directory(command);
    if (answer.type === "impossible") throw new RangeError(answer.why);
    return routes.table(true);
  };

  return {
    transaction,
    isolation: async () => (await founded()).isolation,
    ranges: async () => {
      await founded();
      const { ranges } = await routes.table(true);
      return ranges.map(({ from, owner, source }) => ({
        from,
        shard: owner,
        isMoving: source !== null,
      }));
    },
    split: async (key) => void (await change({ type: "split", key })),
    merge: async (key) => void (await change({ type: "merge", key })),
    move: async (key, to) => {
      const { ranges } = await change({ type: "move", key, to });
      const range = rangeTable.rangeOf(ranges, key);
      await moveRange(surroundings, range, rangeTable.untilOf(ranges, range));
      await routes.table(true);
    },
    members: async () => (await founded()) && listMembers(surroundings),
    addMember: async (id, address) => (await founded()) && addMember(surroundings, id, address),
    removeMember: async (id) => (await founded()) && removeMember(surroundings, id),
    close: async () => {
      await endings.settled(CLOSE_TIMEOUT_MS);
      await close();
    },
  };
};

const runAttempt = async <T>(
  isolated: ReturnType<typeof createLockingAttempt>,
  run: (tx: Transaction) => Promise<T>,
): Promise<T> => {
  let failure: unknown;
  // An error of the database counts even if the program catches it.
  const kept: typeof isolated = {
    ...isolated,
    read: (...wanted) =>
      isolated.read(...wanted).catch((error: unknown) => {
        failure ??= error;
        throw error;
      }),
  };
  const { transaction, writes, end } = beginTransaction(kept);
  let result: T;
  try {
    result = await run(transaction);
    await end();
    if (failure !== undefined) throw failure;
  } catch (error) {
    await end();
    isolated.abort();
    throw failure ?? error;
  }
  try {
    await isolated.commit(writes());
    return result;
  } catch (error) {
    isolated.abort();
    throw error;
  }
};
