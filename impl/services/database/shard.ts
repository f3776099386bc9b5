/**
 * A shard of the database, a state machine replicated by Raft. It holds rows, locks, prepared
 * transactions, and the decisions of the transactions whose home it is. It has no clock: clients
 * decide that a transaction was abandoned, from the heartbeat count in the `open` result.
 *
 * Spec: specs/transactions/two-phase-locking.ts for locks, which are held to the end;
 *       snapshot-isolation.ts for snapshots; specs/commit/two-phase-commit-recovery/ for the
 *       commit, with presumed abort.
 */
import { z } from "zod";
import { dictionary, natural } from "../../kit/fields.ts";
import { replicated } from "../../kit/state-machine.ts";
import { ownedRanges } from "../../partitioning/owned-ranges.ts";
import { lockManager, overlap } from "../../transactions/lock-manager.ts";
import { versionedStore } from "../../transactions/versioned-store.ts";
import { epoch, row, span, transaction } from "./schema.ts";
import {
  aborted,
  begin,
  checkOwnership,
  decide,
  elsewhere,
  finish,
  getOutcome,
  prepare,
  readRows,
  type Shard,
  toWaitsResult,
} from "./shard-state.ts";

const names = z.array(transaction);
const versions = z.array(
  z.object({
    key: row.shape.key,
    versions: z.array(z.object({ at: natural, value: row.shape.value })),
  }),
);
const commit = { at: natural, shards: z.array(natural) };

const done = { type: "done" } as const;

/** Maximum characters in the answer to a read. */
const MAX_READ_LENGTH = 262_144;
/** The limit for `lock` is lower, because the answers to logged commands are retained. */
const MAX_LOGGED_READ_LENGTH = 1_024;

export const shard = replicated({
  name: "shard",
  commands: {
    /** Reads a snapshot, or the latest committed rows, without locking. */
    read: { ...span, most: natural, snapshot: natural.nullable() },
    /**
     * Takes a shared lock on a span and returns its first rows. With `begins`, this shard becomes
     * the transaction's home.
     */
    lock: { transaction, begins: z.boolean(), ...span, most: natural },
    /**
     * Locks and stores the writes, so that the transaction can commit here whatever happens. With a
     * `snapshot`, it fails if the keys were written since. At the home shard, `commits` also
     * commits the transaction, once all other shards are prepared.
     */
    prepare: {
      transaction,
      begins: z.boolean(),
      writes: z.array(row),
      snapshot: natural.nullable(),
      commits: z.object(commit).nullable(),
    },
    /** Applies the outcome: `at` is the commit number, or null for an abort. */
    finish: { transaction, at: natural.nullable() },

    // Commands for the transaction's home. `renew` is a heartbeat, and `fate` reads the outcome.
    decide: { transaction, ...commit },
    abort: { transaction },
    renew: { transaction },
    fate: { transaction },
    /** Drops the decisions of transactions that have finished at all shards. */
    forget: { transactions: names },

    /** Returns this shard's wait-for graph. */
    waits: {},

    // Moving a range. The old owner gets `close`, `leaving` and `drop`. The new owner gets
    // `receive` and `take`.
    close: { ...span, epoch },
    leaving: { ...span },
    receive: { ...span, epoch, rows: versions },
    take: { ...span, epoch, oldest: natural },
    drop: { ...span, epoch },
  },
  results: {
    /** All rows before `until`. */
    found: { rows: z.array(row), until: span.until },
    /** The request is blocked by these transactions. Retry when they have ended. */
    waits: { for: names },
    /** The range belongs to another shard (`elsewhere`), or is about to (`moving`). */
    elsewhere: {},
    moving: {},
    /** Another transaction has committed a write of these keys since the snapshot. */
    conflict: {},
    /** The snapshot is too old to be read. */
    old: {},
    prepared: {},
    open: { beat: natural },
    committed: commit,
    aborted: {},
    graph: { waits: z.array(z.object({ from: transaction, to: transaction })) },
    done: {},
    page: { rows: versions, until: span.until, oldest: natural },
  },
  reads: ["read", "fate", "waits", "leaving"],
  initial: (): Shard => ({
    ranges: ownedRanges.initial(),
    rows: [],
    locks: [],
    prepared: dictionary(),
    begun: dictionary(),
    oldest: 0,
  }),
  apply: {
    read: (state, { most, snapshot, ...request }) => {
      if (ownedRanges.stateOf(state.ranges, request) === "away") return elsewhere;
      if (snapshot !== null && snapshot < state.oldest) return { type: "old" };
      // A transaction that is committing may belong to this snapshot, so wait for it.
      const writers = state.locks.filter(
        (lock) => lock.isExclusive && lock.isGranted && overlap(lock, request),
      );
      if (writers.length > 0)
        return { type: "waits", for: [...new Set(writers.map((lock) => lock.transaction))] };
      return readRows(
        state,
        request,
        { rows: most, length: MAX_READ_LENGTH },
        snapshot ?? undefined,
      );
    },
    lock: (state, { transaction: name, begins, most, ...request }) => {
      const rejection = checkOwnership(state, name, request);
      if (rejection !== undefined) return rejection;
      if (begins) begin(state, name);
      if (!lockManager.acquire(state.locks, name, request, false))
        return toWaitsResult(state.locks, name);
      return readRows(state, request, { rows: most, length: MAX_LOGGED_READ_LENGTH });
    },
    prepare: (state, { transaction: name, commits, ...request }) => {
      if (commits !== null && !request.begins && !(name in state.begun)) return aborted;
      const answer = prepare(state, name, request);
      return answer.type === "prepared" && commits !== null ? decide(state, name, commits) : answer;
    },
    finish: (state, { transaction: name, at }) => {
      finish(state, name, at);
      return done;
    },

    decide: (state, { transaction: name, at, shards }) => decide(state, name, { at, shards }),
    abort: (state, { transaction: name }) => {
      if (state.begun[name]?.committed === null) delete state.begun[name];
      if (!(name in state.begun)) finish(state, name, null);
      return getOutcome(state, name);
    },
    renew: (state, { transaction: name }) => {
      const entry = state.begun[name];
      if (entry !== undefined) entry.beat++;
      return getOutcome(state, name);
    },
    fate: (state, { transaction: name }) => getOutcome(state, name),
    forget: ({ begun }, { transactions }) => {
      for (const name of transactions) delete begun[name];
      return done;
    },
    waits: ({ locks }) => ({ type: "graph", waits: lockManager.waits(locks) }),

    close: ({ ranges, locks }, { epoch, ...leaving }) => {
      ownedRanges.close(ranges, leaving, epoch);
      const remainingLocks = locks.filter((lock) => overlap(lock, leaving));
      if (remainingLocks.length > 0 && !ownedRanges.hasLeft(ranges, leaving, epoch))
        return {
          type: "waits",
          for: [...new Set(remainingLocks.map(({ transaction }) => transaction))],
        };
      ownedRanges.leave(ranges, leaving, epoch);
      return done;
    },
    leaving: ({ rows, oldest }, request) => {
      const all = versionedStore.rowsIn(rows, request);
      let [count, length] = [0, 0];
      // Return at least one row, however long it is.
      while (count < all.length && length < MAX_READ_LENGTH)
        length += JSON.stringify(all[count++]).length;
      return {
        type: "page",
        rows: all.slice(0, count),
        until: all[count]?.key ?? request.until,
        oldest,
      };
    },
    receive: ({ ranges, rows }, { epoch, rows: incoming, ...request }) => {
      if (!ownedRanges.isNews(ranges, request, epoch)) return done;
      ownedRanges.expect(ranges, request);
      // Rows left from an earlier ownership of the range are stale.
      versionedStore.cut(rows, request);
      // Copy the versions, because the command in the log must not be modified.
      versionedStore.paste(
        rows,
        incoming.map(({ key, versions }) => ({ key, versions: [...versions] })),
      );
      return done;
    },
    take: (state, { epoch, oldest, ...request }) => {
      if (ownedRanges.isNews(state.ranges, request, epoch))
        state.oldest = Math.max(state.oldest, oldest);
      ownedRanges.take(state.ranges, request, epoch);
      return done;
    },
    drop: ({ ranges, rows }, { epoch, ...request }) => {
      if (ownedRanges.hasLeft(ranges, request, epoch)) versionedStore.cut(rows, request);
      return done;
    },
  },
});
