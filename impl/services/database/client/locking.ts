/**
 * Serializable isolation by strict two-phase locking. Reads take shared locks, writes take
 * exclusive locks at commit time, and all locks are held until the transaction ends.
 *
 * Spec: specs/transactions/two-phase-locking.ts; specs/commit/two-phase-commit.ts for the commit;
 *       specs/transactions/deadlock-detection.ts with a central detector, a role that each waiting
 *       transaction plays here.
 */
import { lockManager, type Wait } from "../../../transactions/lock-manager.ts";
import type { KeyValue } from "../schema.ts";
import { type Attempt, type IsolatedAttempt, splitWrites } from "./attempt.ts";
import type { ClientContext } from "./context.ts";
import { Again } from "./errors.ts";
import { earlierEnd } from "./spans.ts";
import { awaitAll, backoff } from "./timing.ts";

/** Most locks are released sooner, so earlier checks would be wasted. */
const POLLS_BEFORE_DEADLOCK_CHECK = 5;

const fetchWaits = async ({ ask }: ClientContext, shard: number): Promise<readonly Wait[]> => {
  const answer = await ask.shard(shard, { type: "waits" });
  return answer.type === "graph" ? answer.waits : [];
};

/**
 * Polls until the transaction waits for nobody at the shard. After a few polls it also checks for
 * deadlocks and for abandoned lock holders.
 * @throws Again if it is the victim of a deadlock.
 */
export const waitForLock = async (
  context: ClientContext,
  { name, shard }: { readonly name: string; readonly shard: number },
): Promise<void> => {
  for (let retry = 1; ; retry++) {
    await backoff(context, retry);
    const localWaits = await fetchWaits(context, shard);
    const blockers = localWaits.filter(({ from }) => from === name).map(({ to }) => to);
    if (blockers.length === 0) return;
    if (retry < POLLS_BEFORE_DEADLOCK_CHECK) continue;
    const { shards } = await context.routes.table();
    const others = Array.from({ length: shards }, (_, of) => of).filter((of) => of !== shard);
    const graph = [
      localWaits,
      ...(await Promise.all(others.map((of) => fetchWaits(context, of)))),
    ].flat();
    if (lockManager.victimOf(lockManager.deadlockOf(graph, name)) === name)
      throw new Again("deadlock");
    await Promise.all(blockers.map((other) => context.abandoned.look(other, shard)));
  }
};

type CommitDecision = { readonly at: number; readonly shards: number[] } | null;

export const createLockingAttempt = (attempt: Attempt): IsolatedAttempt => {
  const context = attempt.surroundings;
  const { ask, routes } = context;
  /**
   * The unread rest of the last span, if its rows did not fit into one answer. It is already
   * locked.
   */
  let locked:
    | { readonly from: string; readonly shard: number; readonly until: string | null }
    | undefined;

  const lock: IsolatedAttempt["read"] = async (from, until, maxRows) => {
    for (let retry = 1; ; retry++) {
      const { shard, span } = await routes.firstOf({ from, until });
      const [name, begins] = [attempt.nameAt(shard), !attempt.hasBegun];
      const answer = await ask.shard(shard, {
        type: "lock",
        transaction: name,
        begins,
        ...span,
        most: maxRows,
      });
      if (answer.type === "elsewhere" || answer.type === "moving") {
        await attempt.misrouted(retry);
        continue;
      }
      attempt.begun();
      attempt.involved.add(shard);
      if (answer.type === "found") {
        locked =
          answer.until === span.until
            ? undefined
            : { from: answer.until ?? "", shard, until: span.until };
        return answer;
      }
      await waitForLock(context, { name, shard });
    }
  };

  const readRows: IsolatedAttempt["read"] = async (from, until, maxRows) => {
    if (locked?.from !== from) return lock(from, until, maxRows);
    // The lock may be left from an earlier call that asked for a wider span.
    const end = earlierEnd(until, locked.until);
    const answer = await ask.shard(locked.shard, {
      type: "read",
      from,
      until: end,
      most: maxRows,
      snapshot: null,
    });
    // The read was blocked or misrouted, so the lock must have been lost.
    if (answer.type !== "found") throw new Again("abandoned");
    locked = answer.until === locked.until ? undefined : { ...locked, from: answer.until ?? "" };
    return answer;
  };

  /**
   * Other clients abort a transaction that stalls, and release its locks. New rows may then
   * contradict the rows that it read before. An abort is recorded at the home shard first and is
   * final, so a transaction that is still open there after a read held all its locks during that
   * read.
   */
  const assertLocksHeld = async (): Promise<void> => {
    const outcome = await ask.shard(attempt.home, { type: "fate", transaction: attempt.name });
    if (outcome.type !== "open") throw new Again("abandoned");
  };

  const read: IsolatedAttempt["read"] = async (from, until, maxRows) => {
    // The first read has no earlier rows to contradict.
    const isFirst = !attempt.hasBegun;
    const answer = await readRows(from, until, maxRows);
    if (!isFirst) await assertLocksHeld();
    return answer;
  };

  /**
   * Prepares writes at a shard. With `commits`, the last part also commits at the home shard, which
   * requires that all other shards are prepared.
   */
  const prepare = async (
    shard: number,
    writes: KeyValue[],
    commits: CommitDecision,
  ): Promise<void> => {
    const parts = splitWrites(writes);
    for (const part of parts)
      await preparePart(shard, part, part === parts[parts.length - 1] ? commits : null);
  };

  const preparePart = async (
    shard: number,
    writes: KeyValue[],
    commits: CommitDecision,
  ): Promise<void> => {
    for (;;) {
      const [name, begins] = [attempt.nameAt(shard), !attempt.hasBegun];
      attempt.involved.add(shard);
      const command = {
        type: "prepare",
        transaction: name,
        begins,
        writes,
        snapshot: null,
        commits,
      } as const;
      const answer = await (commits === null
        ? ask.shard(shard, command)
        : attempt.decided(command));
      if (answer.type === "prepared" || answer.type === "committed") return attempt.begun();
      if (answer.type === "aborted") throw new Again("abandoned");
      if (answer.type !== "waits") throw new Again("moved");
      attempt.begun();
      await waitForLock(context, { name, shard });
    }
  };

  const commit = async (writes: readonly KeyValue[]): Promise<void> => {
    if (!attempt.hasBegun && writes.length === 0) return;
    const parts = await routes.byShard(writes);
    const home = attempt.hasBegun ? attempt.home : [...parts.keys()][0];
    const homeWrites = parts.get(home) ?? [];
    const others = [...parts].filter(([shard]) => shard !== home);
    // The home must know the transaction before other shards do, or it would be presumed aborted.
    const isNew = !attempt.hasBegun && others.length > 0;
    if (isNew) await prepare(home, homeWrites, null);
    await awaitAll(others.map(([shard, part]) => prepare(shard, part, null)));
    const shards = [...attempt.involved].filter((shard) => shard !== home);
    await prepare(home, homeWrites, { at: 0, shards });
    attempt.committed(0, shards);
  };

  return { read, commit, abort: () => attempt.abort() };
};
