// The plan of the database, and the seeded bugs that it must detect. A transaction's home is the
// shard that records its outcome.
import { ownedRanges } from "../../../../impl/partitioning/range-partitioning/owned-ranges.ts";
import { createDatabasePlan } from "../../../../impl/services/database/conformance/database-plan.mapping.ts";
import { createDatabaseProtocol, database } from "../../../../impl/services/database/database.ts";
import { directory } from "../../../../impl/services/database/directory.ts";
import { shard } from "../../../../impl/services/database/shard.ts";
import { shardChunks } from "../../../../impl/services/database/shard-chunks.ts";
import { begin, readRows } from "../../../../impl/services/database/shard-state.ts";
import { getTables } from "../../../../impl/services/database/shard-tables.ts";
import type { LockstepCase } from "../runs.ts";
import { keepSupervisedSetup, seedSupervisedBugs } from "./supervised-bugs.ts";

const { apply } = shard;

const withBug = (bug: Partial<typeof apply>, directoryBug: Partial<typeof directory.apply> = {}) =>
  createDatabasePlan(
    createDatabaseProtocol({
      directory: {
        ...directory,
        apply: { ...directory.apply, ...directoryBug },
      } as typeof directory,
      shard: { ...shard, apply: { ...apply, ...bug } } as typeof shard,
    }),
  );

/** Only a streamed snapshot or checkpoint is loaded from chunks. */
const withoutChunks = (type: string) => {
  const load: typeof shardChunks.load = (state, chunk) => {
    if (chunk.type !== type) shardChunks.load(state, chunk);
  };
  const mutant = { ...shard, chunks: { ...shardChunks, load } } as typeof shard;
  return keepSupervisedSetup(
    createDatabasePlan(createDatabaseProtocol({ directory, shard: mutant })),
  );
};

export const databaseCase: LockstepCase = {
  plan: createDatabasePlan(),
  spec: "transaction-commit",
  sources: "services/database/*.ts",
  bugs: {
    "a snapshot read does not wait for a committing transaction": withBug({
      read: (state, command) => {
        const answer = apply.read(state, command);
        if (answer.type !== "waits" || command.snapshot === null) return answer;
        return readRows(state, command, { rows: command.most, length: Infinity }, command.snapshot);
      },
    }),
    "a range moves without its prepared transactions": withBug({
      close: (state, command) => {
        const answer = apply.close(state, command);
        const { prepared } = getTables(state);
        if (answer.type !== "waits" || !answer.for.every((name) => prepared.has(name)))
          return answer;
        ownedRanges.leave(state.ranges, command, command.epoch);
        return { type: "done" };
      },
    }),
    "a range moves without the history that snapshots read": withBug({
      leaving: (state, command) => {
        const page = apply.leaving(state, command);
        if (page.type !== "page") return page;
        const rows = page.rows.map(({ key, versions }) => ({ key, versions: versions.slice(-1) }));
        return { ...page, rows };
      },
    }),
    "a late copy of a range overwrites its rows": withBug({
      receive: (state, command) => {
        getTables(state).rows.paste(command.rows);
        return apply.receive(state, command);
      },
    }),
    "a write does not conflict with a commit since its snapshot": withBug({
      prepare: (state, { snapshot, ...command }) =>
        apply.prepare(state, { ...command, snapshot: snapshot && Number.MAX_SAFE_INTEGER }),
    }),
    "a merged range gets the epoch of its left part": withBug(
      {},
      {
        merge: (state, command) => {
          const left = state.ranges.findLast(({ from }) => from < command.key);
          const answer = directory.apply.merge(state, command);
          state.ranges = state.ranges.map((range) => (range.from === left?.from ? left : range));
          return answer;
        },
      },
    ),
    // In `finish`, `at` is the commit number, or null for an abort.
    "an abort applies the prepared writes": withBug({
      finish: (state, command) => apply.finish(state, { ...command, at: command.at ?? 0 }),
    }),
    "the home forgets a commit before the other shards know it": withBug({
      prepare: (state, { commits, ...command }) =>
        apply.prepare(state, { ...command, commits: commits && { ...commits, shards: [] } }),
    }),
    "the home commits a transaction that it has aborted": withBug({
      prepare: (state, command) => {
        if (command.commits !== null) begin(state, command.transaction);
        return apply.prepare(state, command);
      },
    }),
    "a shard confirms a prepare without storing the deletions": withBug({
      prepare: (state, { writes, ...command }) =>
        apply.prepare(state, { ...command, writes: writes.filter(({ value }) => value !== null) }),
    }),
    "an abort keeps its locks": withBug({
      finish: (state, command) => {
        if (command.at !== null) return apply.finish(state, command);
        getTables(state).prepared.delete(command.transaction);
        return { type: "done" };
      },
    }),
    "a streamed snapshot loses the prepared writes": withoutChunks("prepared"),
    ...seedSupervisedBugs(createDatabasePlan, database, [
      "the digest of a new snapshot counts for an earlier index",
    ]),
  },
};
