// Checks the database's cross-shard commit against the spec `transaction-commit`, in random runs of
// the real nodes and client with faults. commit-monitor.ts says what is compared. A transaction's
// home is the shard that records its outcome.
import { expect, test } from "vitest";
import { shard } from "../../../../impl/services/database/shard.ts";
import { begin } from "../../../../impl/services/database/shard-state.ts";
import { getTables } from "../../../../impl/services/database/shard-tables.ts";
import { isLarge, seedCount } from "../../../large.ts";
import { runMonitoredCommits } from "./commit-workload.ts";

const SIZES = isLarge ? [1, 2, 3, 4, 5] : [3];
const RUNS_PER_SIZE = isLarge ? seedCount(5) : 3;
const MAX_RUNS_PER_BUG = 30;

const ALL_ACTIONS = ["client", "home", "key"].flatMap((manager) =>
  ["prepare", "commit", "abort"].map((action) => `${manager} ${action}`),
);

test.each(["serializable", "snapshot"] as const)(
  "%s transactions conform to transaction-commit under faults",
  async (isolation) => {
    const taken: string[] = [];
    for (let seed = 0; seed < RUNS_PER_SIZE * SIZES.length; seed++) {
      const size = SIZES[seed % SIZES.length];
      const monitor = await runMonitoredCommits({ seed, size, isolation });
      expect(monitor.divergence, `${size} nodes, seed ${seed}`).toBeUndefined();
      taken.push(...monitor.taken);
    }
    expect(new Set(taken)).toEqual(new Set(ALL_ACTIONS));
  },
);

const { apply } = shard;

// In `finish`, `at` is the commit number, or null for an abort.
const BUGS: Record<string, { bug: Partial<typeof apply>; report: RegExp }> = {
  "an abort applies the prepared writes": {
    bug: { finish: (state, command) => apply.finish(state, { ...command, at: command.at ?? 0 }) },
    report: /Expected row \w of shard/,
  },
  "the home forgets a commit before the other shards know it": {
    bug: {
      prepare: (state, { commits, ...command }) =>
        apply.prepare(state, { ...command, commits: commits && { ...commits, shards: [] } }),
    },
    report: /The spec does not let \w abort/,
  },
  "the home commits a transaction that it has aborted": {
    bug: {
      prepare: (state, command) => {
        if (command.commits !== null) begin(state, command.transaction);
        return apply.prepare(state, command);
      },
    },
    report: /The spec does not let home commit/,
  },
  "a shard confirms a prepare without storing the deletions": {
    bug: {
      prepare: (state, { writes, ...command }) =>
        apply.prepare(state, { ...command, writes: writes.filter(({ value }) => value !== null) }),
    },
    report: /Expected (the prepared writes|row)/,
  },
  "an abort keeps its locks": {
    bug: {
      finish: (state, command) => {
        if (command.at !== null) return apply.finish(state, command);
        getTables(state).prepared.delete(command.transaction);
        return { type: "done" };
      },
    },
    report: /Expected the locks of the finished/,
  },
};

// These bugs need no replication, and a single node is much faster to simulate.
test.each(Object.entries(BUGS))("the database diverges if %s", async (_, { bug, report }) => {
  let divergence: string | undefined;
  for (let seed = 0; seed < MAX_RUNS_PER_BUG && divergence === undefined; seed++)
    ({ divergence } = await runMonitoredCommits({ seed, size: 1, isolation: "serializable" }, bug));
  expect(divergence).toMatch(report);
});
