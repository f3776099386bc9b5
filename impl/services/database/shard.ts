/**
 * A shard of the database, replicated by Raft: rows, locks, prepared transactions, and the decisions of those transactions that have
 * their home here. It has no clock. That a transaction was abandoned is for clients to say: see `open`.
 *
 * Spec: specs/transactions/two-phase-locking.ts for locks, which are held to the end; snapshot-isolation.ts for snapshots;
 *       specs/commit/two-phase-commit-recovery/ for the end of a transaction, where abort is presumed.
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

/** Characters in an answer. Those to commands that are in the log are remembered there. */
const MAX_READ_LENGTH = 262_144;
const MAX_LOGGED_READ_LENGTH = 1_024;

export const shard = replicated({
  name: "shard",
  commands: {
    /** Reads without a lock: a snapshot, or the latest commits. */
    read: { ...span, most: natural, snapshot: natural.nullable() },
    /** Locks a span against writes, and reads it if that is short. `begins`: this shard becomes the transaction's home. */
    lock: { transaction, begins: z.boolean(), ...span, most: natural },
    /**
     * Makes sure that the transaction can commit here, whatever happens. With a `snapshot`, nobody else may have written the keys since.
     * At its home it can commit at once, with `commits`, if all other shards are prepared.
     */
    prepare: {
      ...{ transaction, begins: z.boolean(), writes: z.array(row), snapshot: natural.nullable() },
      commits: z.object(commit).nullable(),
    },
    /** The transaction has committed as number `at`, or aborted: null. */
    finish: { transaction, at: natural.nullable() },

    // At the transaction's home.
    decide: { transaction, ...commit },
    abort: { transaction },
    renew: { transaction },
    fate: { transaction },
    /** These have ended everywhere. */
    forget: { transactions: names },

    /** Who waits for whom here. */
    waits: {},

    // Moving a range to another shard.
    close: { ...span, epoch },
    leaving: { ...span },
    receive: { ...span, epoch, rows: versions },
    take: { ...span, epoch, oldest: natural },
    drop: { ...span, epoch },
  },
  results: {
    /** All rows before `until`. */
    found: { rows: z.array(row), until: span.until },
    /** Ask again when these have ended. */
    waits: { for: names },
    /** The range is in another shard, or on its way there. */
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
    ...{ ranges: ownedRanges.initial(), rows: [], locks: [] },
    ...{ prepared: dictionary(), begun: dictionary(), oldest: 0 },
  }),
  apply: {
    read: (state, { most, snapshot, ...wanted }) => {
      if (ownedRanges.stateOf(state.ranges, wanted) === "away") return elsewhere;
      if (snapshot !== null && snapshot < state.oldest) return { type: "old" };
      // What is being committed may belong to it.
      const writers = state.locks.filter(
        (lock) => lock.isExclusive && lock.isGranted && overlap(lock, wanted),
      );
      if (writers.length > 0)
        return { type: "waits", for: [...new Set(writers.map((lock) => lock.transaction))] };
      return readRows(
        state,
        wanted,
        { rows: most, length: MAX_READ_LENGTH },
        snapshot ?? undefined,
      );
    },
    lock: (state, { transaction: name, begins, most, ...wanted }) => {
      const refused = checkOwnership(state, name, wanted);
      if (refused !== undefined) return refused;
      if (begins) begin(state, name);
      if (!lockManager.acquire(state.locks, name, wanted, false))
        return toWaitsResult(state.locks, name);
      return readRows(state, wanted, { rows: most, length: MAX_LOGGED_READ_LENGTH });
    },
    prepare: (state, { transaction: name, commits, ...wanted }) => {
      if (commits !== null && !wanted.begins && !(name in state.begun)) return aborted;
      const answer = prepare(state, name, wanted);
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
      const one = state.begun[name];
      if (one !== undefined) one.beat++;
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
      const left = locks.filter((lock) => overlap(lock, leaving));
      if (left.length > 0 && !ownedRanges.hasLeft(ranges, leaving, epoch))
        return { type: "waits", for: [...new Set(left.map(({ transaction }) => transaction))] };
      ownedRanges.leave(ranges, leaving, epoch);
      return done;
    },
    leaving: ({ rows, oldest }, wanted) => {
      const all = versionedStore.rowsIn(rows, wanted);
      let [count, length] = [0, 0];
      // At least one row, however long it is.
      while (count < all.length && length < MAX_READ_LENGTH)
        length += JSON.stringify(all[count++]).length;
      return {
        type: "page",
        rows: all.slice(0, count),
        until: all[count]?.key ?? wanted.until,
        oldest,
      };
    },
    receive: ({ ranges, rows }, { epoch, rows: given, ...wanted }) => {
      if (!ownedRanges.isNews(ranges, wanted, epoch)) return done;
      ownedRanges.expect(ranges, wanted);
      // What is left here of an earlier time is out of date.
      versionedStore.cut(rows, wanted);
      // Copies, since the command stays in the log as it is.
      versionedStore.paste(
        rows,
        given.map(({ key, versions }) => ({ key, versions: [...versions] })),
      );
      return done;
    },
    take: (state, { epoch, oldest, ...wanted }) => {
      if (ownedRanges.isNews(state.ranges, wanted, epoch))
        state.oldest = Math.max(state.oldest, oldest);
      ownedRanges.take(state.ranges, wanted, epoch);
      return done;
    },
    drop: ({ ranges, rows }, { epoch, ...wanted }) => {
      if (ownedRanges.hasLeft(ranges, wanted, epoch)) versionedStore.cut(rows, wanted);
      return done;
    },
  },
});
