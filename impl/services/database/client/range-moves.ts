/**
 * Moves a key range to the shard that the directory names. First the old owner stops serving it,
 * then its rows are copied, and only then does the new owner take it. Several clients may do this
 * at the same time, and any of them may stop at any point.
 *
 * Spec: specs/partitioning/range-partitioning/range-partitioning.ts, `handOver` and `take`.
 */
import { rangeTable } from "../../../partitioning/range-partitioning/range-table.ts";
import { defineLimit } from "../../../runtime/limit.ts";
import type { Span } from "../../../transactions/two-phase-locking/lock-manager.ts";
import type { ShardRange } from "../directory.ts";
import type { ClientContext } from "./context.ts";
import { awaitAll, backoff } from "./timing.ts";

/** After this long, other clients assume that the client that started a move is gone. */
const STALLED_MOVE_MS = defineLimit("database.stalledMoveMs", 3_000, { tiny: 0 });

/** Refreshes the routing table, and completes the moves that nobody else is driving. */
export const resumeStalledMoves = async (context: ClientContext): Promise<void> => {
  const { routes, time } = context;
  const { ranges } = await routes.table(true);
  const moving = ranges.filter(({ source }) => source !== null);
  const stalled = moving.filter(
    (range) =>
      range.source === range.owner ||
      time.now() - routes.movesSince(range, time.now()) > STALLED_MOVE_MS.value,
  );
  await awaitAll(
    stalled.map((range) => moveRange(context, range, rangeTable.untilOf(ranges, range))),
  );
  if (stalled.length > 0) await routes.table(true);
};

export const moveRange = async (
  context: ClientContext,
  range: ShardRange,
  until: string | null,
): Promise<void> => {
  const { ask } = context;
  const { from, owner, source, epoch } = range;
  if (source === null) return;
  const span = { from, until };
  // An initial range has no previous owner, so there is nothing to copy.
  const oldest = source === owner ? 0 : await handOver(context, range, span);
  await ask.shard(owner, { type: "take", ...span, epoch, oldest });
  await ask.directory({ type: "settled", key: from, epoch });
  if (source !== owner) await ask.shard(source, { type: "drop", ...span, epoch });
};

/** Closes the range at its old owner and copies its rows. Returns the oldest readable snapshot. */
const handOver = async (
  context: ClientContext,
  { owner, source, epoch }: ShardRange,
  span: Span,
): Promise<number> => {
  const { ask, abandoned } = context;
  const oldOwner = source ?? owner;
  for (let retry = 1; ; retry++) {
    // Transactions that hold locks in the range may still commit, but no others get locks.
    const answer = await ask.shard(oldOwner, { type: "close", ...span, epoch });
    if (answer.type !== "waits") break;
    await backoff(context, retry);
    if (retry > 3) await awaitAll(answer.for.map((name) => abandoned.look(name, oldOwner)));
  }
  for (let from = span.from; ; ) {
    const page = await ask.shard(oldOwner, {
      type: "leaving",
      from,
      until: span.until,
      trims: true,
    });
    if (page.type !== "page")
      throw new Error(`unexpected answer from shard ${oldOwner}: ${page.type}`);
    const { until, rows, oldest } = page;
    await ask.shard(owner, { type: "receive", from, until, epoch, rows, oldest });
    if (until === null || until === span.until) return oldest;
    from = until;
  }
};
