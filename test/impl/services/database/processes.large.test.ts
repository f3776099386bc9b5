// Runs random transactions, bank transfers and the textbook anomalies against database processes,
// while nodes are killed, links are cut and key ranges move between shards.
import { expect, test } from "vitest";
import { TransactionFailed } from "../../../../impl/services/database/client/errors.ts";
import type { Transaction } from "../../../../impl/services/database/client/transaction.ts";
import { sampleEvenly } from "../../../support/sample-evenly.ts";
import { runBank } from "./bank.ts";
import { findViolation } from "./find-violation.ts";
import { moveRanges } from "./moving-ranges.ts";
import { type ProcessCluster, startProcessCluster } from "./process-cluster.ts";
import { runRandomTransactions } from "./random-transactions.ts";

const RANDOM_SEED = 1;
const BANK_SEED = 2;
const ANOMALY_SEED = 3;

const ISOLATIONS = ["serializable", "snapshot"] as const;

/** Each case waits for half a minute of real faults, so they take turns. */
const selected = sampleEvenly(
  ISOLATIONS.flatMap((isolation) =>
    ["random", "bank", "anomalies"].map((workload) => ({ isolation, workload })),
  ),
  1,
);
const selectIsolations = (workload: string) =>
  selected.filter((one) => one.workload === workload).map(({ isolation }) => isolation);

test.each(selectIsolations("random"))(
  "%s isolation holds for random transactions, whose clients may disappear",
  async (isolation) => {
    const cluster = await startProcessCluster(isolation, RANDOM_SEED);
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

/** Repeats the work until it has met each kind of fault several times. */
const underFaults = async (
  cluster: ProcessCluster,
  work: (round: number) => Promise<void>,
): Promise<void> => {
  let [moves, isOver] = [0, false];
  const moving = moveRanges(cluster, ["a", "k", "t"], (done) => {
    moves = done;
    return isOver;
  });
  try {
    for (
      let round = 0;
      Math.min(round, moves, cluster.faults.kills, cluster.faults.cuts) < 4;
      round++
    )
      await work(round);
  } finally {
    isOver = true;
    await Promise.all([cluster.heal(), moving]);
  }
};

test.each(selectIsolations("bank"))("%s: bank transfers preserve the total", async (isolation) => {
  const cluster = await startProcessCluster(isolation, BANK_SEED);
  await underFaults(cluster, async () => {
    const { totals, minBalance } = await runBank(
      { ...cluster, heal: async () => {} },
      { clients: 3, transfers: 6 },
    );
    // Every audit must see the same total: six accounts that began with 100 each.
    expect(totals).toEqual([600]);
    expect(minBalance).toBeGreaterThanOrEqual(0);
  });
});

/**
 * Two transactions each write their key if `isFree` holds. In a serial order, only the first would
 * write.
 */
interface Anomaly {
  readonly keys: readonly [string, string];
  readonly isFree: (tx: Transaction) => Promise<boolean>;
}

const anomalies = (n: number): Record<string, Anomaly> => ({
  "lost update": {
    keys: [`key${n}`, `key${n}`],
    isFree: async (tx) => (await tx.get(`key${n}`)) === null,
  },
  "write skew": {
    keys: [`ann${n}`, `tom${n}`],
    isFree: async (tx) => (await tx.get(`ann${n}`)) === null && (await tx.get(`tom${n}`)) === null,
  },
  "write skew by a phantom": {
    keys: [`task${n}/1`, `task${n}/2`],
    isFree: async (tx) => (await tx.list({ prefix: `task${n}/` })).length === 0,
  },
});

test.each(selectIsolations("anomalies"))(
  "%s: no update is lost, and write skew occurs only under snapshot isolation",
  async (isolation) => {
    const cluster = await startProcessCluster(isolation, ANOMALY_SEED);
    const clients = [cluster.client(), cluster.client()];
    const bothWrite = async ({ keys, isFree }: Anomaly): Promise<boolean> => {
      const signalRead: (() => void)[] = [];
      const bothHaveRead = Promise.all(
        keys.map(() => new Promise<void>((resolve) => signalRead.push(resolve))),
      );
      const wrote = clients.map(async (db, i) => {
        const run = async (tx: Transaction): Promise<boolean> => {
          const writes = await isFree(tx);
          signalRead[i]();
          // The wait needs a timeout: the other transaction may wait for a move that waits for this
          // one's locks.
          await Promise.race([bothHaveRead, cluster.time.sleep(2_000)]);
          if (writes) await tx.put(keys[i], "taken");
          return writes;
        };
        return db
          .transaction(run)
          .catch((error) => (error instanceof TransactionFailed ? false : Promise.reject(error)));
      });
      return (await Promise.all(wrote)).every(Boolean);
    };
    const observed = new Set<string>();
    await underFaults(cluster, async (round) => {
      for (const [name, anomaly] of Object.entries(anomalies(round)))
        if (await bothWrite(anomaly)) observed.add(name);
    });
    expect([...observed].sort()).toEqual(
      isolation === "snapshot" ? ["write skew", "write skew by a phantom"] : [],
    );
  },
);
