/**
 * Snapshot isolation: a transaction sees what was committed when it began, and commits if nobody has written the same keys since.
 *
 * Spec: specs/transactions/snapshot-isolation.ts, and specs/commit/two-phase-commit.ts for the end.
 */
import type { KeyValue } from "../schema.ts";
import type { Attempt, IsolatedAttempt } from "./attempt.ts";
import { splitWrites } from "./attempt.ts";
import { Again } from "./errors.ts";
import { awaitAll, backoff } from "./timing.ts";

export const createSnapshotAttempt = (attempt: Attempt): IsolatedAttempt => {
  const { surroundings } = attempt;
  const { ask, routes, abandoned } = surroundings;
  let snapshot: number | undefined;

  const timeOf = async (type: "now" | "tick"): Promise<number> => {
    const answer = await ask.directory({ type });
    if (answer.type !== "time") throw new Error(`the directory answered with ${answer.type}`);
    return answer.time;
  };
  const lookAfter = (names: readonly string[], shard: number) =>
    awaitAll(names.map((name) => abandoned.look(name, shard)));

  const read: IsolatedAttempt["read"] = async (from, until, most) => {
    snapshot ??= await timeOf("now");
    for (let turn = 1; ; turn++) {
      const { shard, span } = await routes.firstOf({ from, until });
      const answer = await ask.shard(shard, { type: "read", ...span, most, snapshot });
      if (answer.type === "found") return answer;
      if (answer.type === "old") throw new Again("old");
      if (answer.type !== "waits") await attempt.misrouted(turn);
      else {
        await backoff(surroundings, turn);
        if (turn > 3) await lookAfter(answer.for, shard);
      }
    }
  };

  const prepare = async (shard: number, writes: KeyValue[], began: number): Promise<void> => {
    const [first, ...others] = splitWrites(writes);
    await preparePart(shard, first, began, false);
    for (const part of others) await preparePart(shard, part, began, true);
  };

  /** `holds`: the transaction has locks there, which it loses when it has to wait. */
  const preparePart = async (
    shard: number,
    writes: KeyValue[],
    began: number,
    holds: boolean,
  ): Promise<void> => {
    for (let turn = 1; ; turn++) {
      const [name, begins] = [attempt.nameAt(shard), !attempt.hasBegun];
      attempt.involved.add(shard);
      const wanted = {
        type: "prepare",
        transaction: name,
        begins,
        writes,
        snapshot: began,
        commits: null,
      } as const;
      const answer = await ask.shard(shard, wanted);
      if (answer.type === "prepared") return attempt.begun();
      if (answer.type === "conflict" || answer.type === "old") throw new Again(answer.type);
      if (answer.type !== "waits") throw new Again("moved");
      // Who holds locks waits for younger ones only: so nobody waits in a circle.
      const gives = holds || (attempt.hasBegun && answer.for.some((other) => other < name));
      if (gives || turn > 3) await lookAfter(answer.for, shard);
      if (gives) throw new Again("conflict");
      await backoff(surroundings, turn);
    }
  };

  const commit = async (writes: readonly KeyValue[]): Promise<void> => {
    if (writes.length === 0) return;
    const began = (snapshot ??= await timeOf("now"));
    const [[home, own], ...others] = await routes.byShard(writes);
    // Its home has to know of it before anybody else does, or others would take it for aborted.
    await prepare(home, own, began);
    await awaitAll(others.map(([shard, part]) => prepare(shard, part, began)));
    // Only now, so that whoever reads a later snapshot finds its locks.
    const at = await timeOf("tick");
    const shards = others.map(([shard]) => shard);
    const answer = await attempt.decided({ type: "decide", transaction: attempt.name, at, shards });
    if (answer.type !== "committed") throw new Again("abandoned");
    attempt.committed(at, shards);
  };

  return { read, commit, abort: () => attempt.abort() };
};
