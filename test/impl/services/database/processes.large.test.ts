// Runs random transactions against database processes, while nodes are killed, links are cut,
// clients disappear and key ranges move between shards. The history must satisfy the isolation
// level.
import { expect, test } from "vitest";
import { findViolation } from "./find-violation.ts";
import { startProcessCluster } from "./process-cluster.ts";
import { runRandomTransactions } from "./random-transactions.ts";

const SEED = 1;

test.each(["serializable", "snapshot"] as const)(
  "%s isolation holds on real processes under kills, cut links and range moves",
  async (isolation) => {
    const cluster = await startProcessCluster(isolation, SEED);
    const outcome = await runRandomTransactions(cluster, {
      clients: 4,
      transactions: 40,
      moves: true,
    });
    expect(findViolation(outcome, isolation)).toBeUndefined();
    expect(outcome.history.committed.length).toBeGreaterThan(100);
    expect(cluster.faults.kills).toBeGreaterThan(0);
    expect(cluster.faults.cuts).toBeGreaterThan(0);
  },
);
