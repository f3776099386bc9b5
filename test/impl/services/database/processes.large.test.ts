// The database as processes, while nodes are killed, links are cut, clients disappear and ranges move.
import { expect, test } from "vitest";
import { processCluster } from "./process-cluster.ts";
import { randomTransactions } from "./random-transactions.ts";
import { wrongWith } from "./wrong-with.ts";

test.each(["serializable", "snapshot"] as const)("%s", { timeout: 600_000 }, async (isolation) => {
  const cluster = await processCluster(isolation, 1);
  const outcome = await randomTransactions(cluster, { clients: 4, transactions: 40, moves: true });
  expect(wrongWith(outcome, isolation)).toBeUndefined();
  expect(outcome.history.committed.length).toBeGreaterThan(100);
  expect(cluster.faults.kills).toBeGreaterThan(0);
  expect(cluster.faults.cuts).toBeGreaterThan(0);
});
