/**
 * Moves a range of keys from its shard to the one that the directory names. The old owner first stops serving it, then its rows are
 * copied, and only then the new owner takes it. Several clients may do this at the same time, and any of them can stop at any point.
 *
 * Spec: specs/partitioning/range-partitioning.ts, `handOver` and `take`.
 */
import { rangeTable } from "../../../partitioning/range-table.ts";
import type { Span } from "../../../transactions/lock-manager.ts";
import type { ShardRange } from "../directory.ts";
import type { ClientContext } from "./context.ts";
import { awaitAll, backoff } from "./timing.ts";

/** Milliseconds that a range has been on its way before others believe that its client is gone. */
const STALLED_MOVE_MS = 3_000;

/** Looks after the ranges that are being moved, and goes on where nobody does. */
export const resumeStalledMoves = async (surroundings: ClientContext): Promise<void> => {
  const { routes, time } = surroundings;
  const { ranges } = await routes.table(true);
  const moving = ranges.filter(({ source }) => source !== null);
  const late = moving.filter(
    (range) =>
      range.source === range.owner ||
      time.now() - routes.movesSince(range, time.now()) > STALLED_MOVE_MS,
  );
  await awaitAll(
    late.map((range) => moveRange(surroundings, range, rangeTable.untilOf(ranges, range))),
  );
  if (late.length > 0) await routes.table(true);
};

export const moveRange = async (
  surroundings: ClientContext,
  range: ShardRange,
  until: string | null,
): Promise<void> => {
  const { ask } = surroundings;
  const { from, owner, source, epoch } = range;
  if (source === null) return;
  const span = { from, until };
  // Where nobody had it before there is nothing to copy.
  const oldest = source === owner ? 0 : await handOver(surroundings, range, span);
  await ask.shard(owner, { type: "take", ...span, epoch, oldest });
  await ask.directory({ type: "settled", key: from, epoch });
  if (source !== owner) await ask.shard(source, { type: "drop", ...span, epoch });
};

const handOver = async (
  surroundings: ClientContext,
  { owner, source, epoch }: ShardRange,
  span: Span,
): Promise<number> => {
  const { ask, abandoned } = surroundings;
  const old = source ?? owner;
  for (let turn = 1; ; turn++) {
    // Whoever has locks there may still commit, but nobody else gets any.
    const answer = await ask.shard(old, { type: "close", ...span, epoch });
    if (answer.type !== "waits") break;
    await backoff(surroundings, turn);
    if (turn > 3) await awaitAll(answer.for.map((name) => abandoned.look(name, old)));
  }
  for (let from = span.from; ; ) {
    const page = await ask.shard(old, { type: "leaving", from, until: span.until });
    if (page.type !== "page") throw new Error(`shard ${old} answered with ${page.type}`);
    await ask.shard(owner, { type: "receive", from, until: page.until, epoch, rows: page.rows });
    if (page.until === null || page.until === span.until) return page.oldest;
    from = page.until;
  }
};
