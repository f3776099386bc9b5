// Runs random transactions against the database in memory, with faults, and checks the history
// against the isolation level.
import { expect, test } from "vitest";
import type { Faults } from "../../../../impl/runtime/simulator/faults.ts";
import { createDatabaseProtocol } from "../../../../impl/services/database/database.ts";
import { directory, type Isolation } from "../../../../impl/services/database/directory.ts";
import { shard } from "../../../../impl/services/database/shard.ts";
import { serializable } from "../../../../specs/histories/isolation.ts";
import { isLarge, listSeeds, seedCount } from "../../../large.ts";
import { runBank } from "./bank.ts";
import { findViolation } from "./find-violation.ts";
import { type Outcome, runRandomTransactions } from "./random-transactions.ts";
import { type VirtualOptions, virtualCluster } from "./virtual-cluster.ts";

const faults: Partial<Faults> = {
  loss: 0.1,
  delay: 0.1,
  latency: 20,
  crashes: 1,
  pauses: 0.5,
  partitions: 0.5,
  skew: 1,
};

interface Options extends Omit<VirtualOptions, "seed"> {
  readonly moves?: boolean;
}

const run = ({ moves = false, ...options }: Options, seed: number): Promise<Outcome> =>
  runRandomTransactions(virtualCluster({ seed, ...options }), {
    clients: 4,
    transactions: 8,
    moves,
  });

const seeds = listSeeds(isLarge ? seedCount(3) : 1);

test.each(["serializable", "snapshot"] as const)(
  "%s isolation holds under faults and range moves",
  async (isolation) => {
    for (const seed of seeds) {
      const outcome = await run({ isolation, faults, moves: true }, seed);
      expect({ seed, violation: findViolation(outcome, isolation) }).toEqual({ seed });
    }
  },
);

test.each(["serializable", "snapshot"] as const)(
  "%s: bank transfers preserve the total",
  async (isolation) => {
    for (const seed of seeds) {
      const { totals, minBalance } = await runBank(virtualCluster({ seed, isolation, faults }), {
        clients: 4,
        transfers: 6,
      });
      // Every audit must see the same total: six accounts that began with 100 each.
      expect({ seed, totals }).toEqual({ seed, totals: [600] });
      expect(minBalance).toBeGreaterThanOrEqual(0);
    }
  },
);

interface Mutant {
  readonly isolation: Isolation;
  readonly mutation: Partial<typeof shard.apply>;
  readonly moves?: true;
  /** Finding this bug is slow, so only the long suite tries. */
  readonly large?: true;
}

const { apply } = shard;
const mutants: Readonly<Record<string, Mutant>> = {
  "reads lock nothing": {
    isolation: "serializable",
    mutation: {
      // The lock is taken on a copy of the state, and so is lost.
      lock: (state, command) => apply.lock({ ...state }, command),
    },
  },
  "a snapshot is read while a part of it is being committed": {
    isolation: "snapshot",
    large: true,
    mutation: { read: (state, command) => apply.read({ ...state, locks: [] }, command) },
  },
  "the last committer wins": {
    isolation: "snapshot",
    mutation: {
      prepare: (state, command) =>
        apply.prepare(state, { ...command, snapshot: Number.MAX_SAFE_INTEGER }),
    },
  },
  "a range leaves while somebody has locks there": {
    isolation: "serializable",
    moves: true,
    mutation: { close: (state, command) => apply.close({ ...state, locks: [] }, command) },
  },
};

const chosen = Object.entries(mutants).filter(([, { large }]) => isLarge || !large);

test.each(chosen)(
  "detects the seeded bug: %s",
  async (_, { isolation, mutation, moves = false }) => {
    const protocol = createDatabaseProtocol({
      directory,
      shard: { ...shard, apply: { ...apply, ...mutation } } as typeof shard,
    });
    let isFound = false;
    for (let seed = 0; seed < 50 && !isFound; seed++)
      isFound =
        findViolation(await run({ isolation, moves, protocol }, seed), isolation) !== undefined;
    expect(isFound).toBe(true);
  },
);

test("random transactions under snapshot isolation eventually show write skew", async () => {
  let isShown = false;
  for (let seed = 0; seed < 20 && !isShown; seed++)
    isShown = !serializable((await run({ isolation: "snapshot" }, seed)).history);
  expect(isShown).toBe(true);
});
