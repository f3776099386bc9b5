/**
 * Snapshot isolation. A transaction reads the data that was committed when it began, and commits
 * only if no other transaction has written the same keys since.
 *
 * Spec: specs/transactions/snapshot-isolation.ts; specs/commit/two-phase-commit.ts for the commit.
 */
import type { KeyValue } from "../schema.ts";
import type { Attempt, IsolatedAttempt } from "./attempt.ts";
import { splitWrites } from "./attempt.ts";
import { Again } from "./errors.ts";
import { awaitAll, backoff } from "./timing.ts";

export const createSnapshotAttempt = (attempt: Attempt): IsolatedAttempt => {
  const context = attempt.surroundings;
  const { ask, routes, abandoned } = context;
  let snapshot: number | undefined;

  const fetchTime = async (type: "now" | "tick"): Promise<number> => {
    const answer = await ask.directory({ type });
    if (answer.type !== "time")
      throw new Error(`unexpected answer from the directory: ${answer.type}`);
    return answer.time;
  };
  const checkBlockers = (names: readonly string[], shard: number) =>
    awaitAll(names.map((name) => abandoned.look(name, shard)));

  const read: IsolatedAttempt["read"] = async (from, until, maxRows) => {
    snapshot ??= await fetchTime("now");
    for (let retry = 1; ; retry++) {
      const { shard, span } = await routes.firstOf({ from, until });
      const answer = await ask.shard(shard, { type: "read", ...span, most: maxRows, snapshot });
      if (answer.type === "found") return answer;
      if (answer.type === "old") throw new Again("old");
      if (answer.type !== "waits") await attempt.misrouted(retry);
      else {
        await backoff(context, retry);
        if (retry > 3) await checkBlockers(answer.for, shard);
      }
    }
  };

  const prepare = async (
    shard: number,
    writes: KeyValue[],
    snapshotTime: number,
  ): Promise<void> => {
    const [first, ...others] = splitWrites(writes);
    await preparePart(shard, first, snapshotTime, false);
    for (const part of others) await preparePart(shard, part, snapshotTime, true);
  };

  /** `holdsLocks` means that earlier parts hold locks at this shard, which a wait would release. */
  const preparePart = async (
    shard: number,
    writes: KeyValue[],
    snapshotTime: number,
    holdsLocks: boolean,
  ): Promise<void> => {
    for (let retry = 1; ; retry++) {
      const [name, begins] = [attempt.nameAt(shard), !attempt.hasBegun];
      attempt.involved.add(shard);
      const command = {
        type: "prepare",
        transaction: name,
        begins,
        writes,
        snapshot: snapshotTime,
        commits: null,
      } as const;
      const answer = await ask.shard(shard, command);
      if (answer.type === "prepared") return attempt.begun();
      if (answer.type === "conflict" || answer.type === "old") throw new Again(answer.type);
      if (answer.type !== "waits") throw new Again("moved");
      // Wait-die: a transaction with locks waits only for younger ones, so there are no deadlocks.
      const mustAbort =
        holdsLocks || (attempt.hasBegun && answer.for.some((other) => other < name));
      if (mustAbort || retry > 3) await checkBlockers(answer.for, shard);
      if (mustAbort) throw new Again("conflict");
      await backoff(context, retry);
    }
  };

  const commit = async (writes: readonly KeyValue[]): Promise<void> => {
    if (writes.length === 0) return;
    const snapshotTime = (snapshot ??= await fetchTime("now"));
    const [[home, homeWrites], ...others] = await routes.byShard(writes);
    // The home must know the transaction before other shards do, or it would be presumed aborted.
    await prepare(home, homeWrites, snapshotTime);
    await awaitAll(others.map(([shard, part]) => prepare(shard, part, snapshotTime)));
    // Take the commit number only now, so that a reader with a later snapshot finds the locks.
    const at = await fetchTime("tick");
    const shards = others.map(([shard]) => shard);
    const answer = await attempt.decided({ type: "decide", transaction: attempt.name, at, shards });
    if (answer.type !== "committed") throw new Again("abandoned");
    attempt.committed(at, shards);
  };

  return { read, commit, abort: () => attempt.abort() };
};
