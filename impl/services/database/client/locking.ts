/**
 * Serializable: what a transaction reads is locked against writes, what it writes is locked when it commits, and all locks are held to
 * the end.
 *
 * Spec: specs/transactions/two-phase-locking.ts, and specs/commit/two-phase-commit.ts for the end.
 */
import { lockManager, type Wait } from "../../../transactions/lock-manager.ts";
import type { KeyValue } from "../schema.ts";
import { type Attempt, type IsolatedAttempt, splitWrites } from "./attempt.ts";
import type { ClientContext } from "./context.ts";
import { Again } from "./errors.ts";
import { earlierEnd } from "./spans.ts";
import { awaitAll, backoff } from "./timing.ts";

/**
 * A transaction stands in line for a lock. Once that takes a while it looks whether it waits for itself, in a circle, and whether those
 * in front are still there.
 *
 * Spec: specs/transactions/deadlock-detection.ts, with a centre. Here each transaction that waits is one.
 */

/** Turns after which it asks why it still waits: most locks are held for less. */
const POLLS_BEFORE_DEADLOCK_CHECK = 5;

const fetchWaits = async ({ ask }: ClientContext, shard: number): Promise<readonly Wait[]> => {
  const answer = await ask.shard(shard, { type: "waits" });
  return answer.type === "graph" ? answer.waits : [];
};

/** Done when the transaction waits for nobody at the shard. Throws `Again` if it is the victim of a deadlock. */
export const waitForLock = async (
  surroundings: ClientContext,
  { name, shard }: { readonly name: string; readonly shard: number },
): Promise<void> => {
  for (let turn = 1; ; turn++) {
    await backoff(surroundings, turn);
    const here = await fetchWaits(surroundings, shard);
    const inFront = here.filter(({ from }) => from === name).map(({ to }) => to);
    if (inFront.length === 0) return;
    if (turn < POLLS_BEFORE_DEADLOCK_CHECK) continue;
    const { shards } = await surroundings.routes.table();
    const others = Array.from({ length: shards }, (_, of) => of).filter((of) => of !== shard);
    const graph = [
      here,
      ...(await Promise.all(others.map((of) => fetchWaits(surroundings, of)))),
    ].flat();
    if (lockManager.victimOf(lockManager.deadlockOf(graph, name)) === name)
      throw new Again("deadlock");
    await Promise.all(inFront.map((other) => surroundings.abandoned.look(other, shard)));
  }
};

type CommitDecision = { readonly at: number; readonly shards: number[] } | null;

export const createLockingAttempt = (attempt: Attempt): IsolatedAttempt => {
  const { surroundings } = attempt;
  const { ask, routes } = surroundings;
  /** Where the last answer ended before the span did: the rest is locked already. */
  let locked:
    | { readonly from: string; readonly shard: number; readonly until: string | null }
    | undefined;

  const lock: IsolatedAttempt["read"] = async (from, until, most) => {
    for (let turn = 1; ; turn++) {
      const { shard, span } = await routes.firstOf({ from, until });
      const [name, begins] = [attempt.nameAt(shard), !attempt.hasBegun];
      const answer = await ask.shard(shard, {
        type: "lock",
        transaction: name,
        begins,
        ...span,
        most,
      });
      if (answer.type === "elsewhere" || answer.type === "moving") {
        await attempt.misrouted(turn);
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
      await waitForLock(surroundings, { name, shard });
    }
  };

  const readRows: IsolatedAttempt["read"] = async (from, until, most) => {
    if (locked?.from !== from) return lock(from, until, most);
    // The lock may be left from an earlier call that asked for a wider span.
    const end = earlierEnd(until, locked.until);
    const answer = await ask.shard(locked.shard, {
      type: "read",
      from,
      until: end,
      most,
      snapshot: null,
    });
    // Its lock is gone.
    if (answer.type !== "found") throw new Again("abandoned");
    locked = answer.until === locked.until ? undefined : { ...locked, from: answer.until ?? "" };
    return answer;
  };

  /**
   * Other clients abort a transaction that stalls, and release its locks. New rows may then contradict the rows that it read before.
   * An abort is recorded at the home shard first and is final, so a transaction that is still open there after a read held all its
   * locks during that read.
   */
  const assertLocksHeld = async (): Promise<void> => {
    const fate = await ask.shard(attempt.home, { type: "fate", transaction: attempt.name });
    if (fate.type !== "open") throw new Again("abandoned");
  };

  const read: IsolatedAttempt["read"] = async (from, until, most) => {
    // The first read has no earlier rows to contradict.
    const isFirst = !attempt.hasBegun;
    const answer = await readRows(from, until, most);
    if (!isFirst) await assertLocksHeld();
    return answer;
  };

  /** At its home a transaction that is prepared everywhere else commits with this. */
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
      const wanted = {
        type: "prepare",
        transaction: name,
        begins,
        writes,
        snapshot: null,
        commits,
      } as const;
      const answer = await (commits === null ? ask.shard(shard, wanted) : attempt.decided(wanted));
      if (answer.type === "prepared" || answer.type === "committed") return attempt.begun();
      if (answer.type === "aborted") throw new Again("abandoned");
      if (answer.type !== "waits") throw new Again("moved");
      attempt.begun();
      await waitForLock(surroundings, { name, shard });
    }
  };

  const commit = async (writes: readonly KeyValue[]): Promise<void> => {
    if (!attempt.hasBegun && writes.length === 0) return;
    const parts = await routes.byShard(writes);
    const home = attempt.hasBegun ? attempt.home : [...parts.keys()][0];
    const own = parts.get(home) ?? [];
    const others = [...parts].filter(([shard]) => shard !== home);
    // Its home has to know of it before anybody else does, or others would take it for aborted.
    const isNew = !attempt.hasBegun && others.length > 0;
    if (isNew) await prepare(home, own, null);
    await awaitAll(others.map(([shard, part]) => prepare(shard, part, null)));
    const shards = [...attempt.involved].filter((shard) => shard !== home);
    await prepare(home, own, { at: 0, shards });
    attempt.committed(0, shards);
  };

  return { read, commit, abort: () => attempt.abort() };
};
