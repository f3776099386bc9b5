// Runs random transactions on a simulated database under a `CommitMonitor`. Nodes and links fail,
// ranges move, and clients die or stall, so that other clients have to finish their transactions.
import { TransactionFailed } from "../../../../impl/services/database/client/errors.ts";
import type { Transaction } from "../../../../impl/services/database/client/transaction.ts";
import { createDatabaseProtocol } from "../../../../impl/services/database/database.ts";
import { directory } from "../../../../impl/services/database/directory.ts";
import { shard } from "../../../../impl/services/database/shard.ts";
import { CommitMonitor, type Writes } from "./commit-monitor.ts";
import { moveRanges } from "./moving-ranges.ts";
import { KEYS } from "./random-transactions.ts";
import {
  type VirtualClient,
  type VirtualCluster,
  type VirtualOptions,
  virtualCluster,
} from "./virtual-cluster.ts";

const CLIENTS = 3;
const TRANSACTIONS_PER_CLIENT = 6;
/** Other clients abort a transaction after 5 seconds without a heartbeat. */
const STALL_MS = 7_000;

/** Reads, writes and deletes random keys. */
const runOperations = async (
  { draw }: VirtualCluster,
  tx: Transaction,
  value: string,
): Promise<Writes> => {
  const writes = new Map<string, string | null>();
  if (draw.chance(0.1)) await tx.list();
  for (let left = 1 + draw.choose(4); left > 0; left--) {
    const key = KEYS[draw.choose(KEYS.length)];
    if (draw.chance(0.3)) await tx.get(key, { forUpdate: draw.chance(0.3) });
    else writes.set(key, draw.chance(0.2) ? null : value);
  }
  for (const [key, written] of writes)
    await (written === null ? tx.delete(key) : tx.put(key, written));
  return writes;
};

const runTransaction = async (
  cluster: VirtualCluster,
  monitor: CommitMonitor,
  client: VirtualClient,
  session: string,
) => {
  let attempts = 0;
  const attempt = async (tx: Transaction) =>
    monitor.beginCommit(session, await runOperations(cluster, tx, `${session}/${++attempts}`));
  try {
    await client.transaction(attempt, { onRetry: () => monitor.report(session, "abort") });
    monitor.report(session, "commit");
  } catch (error) {
    if (!(error instanceof TransactionFailed)) throw error;
    monitor.report(session, error.outcome === "aborted" ? "abort" : "unknown");
  }
};

/** Takes one run, up to its first divergence. `bug` replaces some of the shards' commands. */
export const runMonitoredCommits = async (
  options: Pick<VirtualOptions, "seed" | "isolation" | "size">,
  bug: Partial<typeof shard.apply> = {},
): Promise<CommitMonitor> => {
  const monitor = new CommitMonitor();
  /** The fault that may strike each session before one of its commit's commands. */
  const clientFaults = new Map<string, () => Promise<void>>();
  const cluster: VirtualCluster = virtualCluster({
    ...options,
    faults: { loss: 0.1, crashes: 0.5, crashesOnAppend: 0.01, syncErrors: 0.01 },
    // Short logs make replicas load snapshots.
    keep: 10,
    slack: 100,
    protocol: createDatabaseProtocol({
      directory,
      shard: monitor.watchShards({ ...shard, apply: { ...shard.apply, ...bug } } as typeof shard),
    }),
    intercept: (groups, session) =>
      monitor.watchClient(
        {
          ...groups,
          shard: async (of, command) => {
            if (["prepare", "decide", "finish"].includes(command.type) && cluster.draw.chance(0.12))
              await clientFaults.get(session)?.();
            return groups.shard(of, command);
          },
        },
        session,
      ),
  });

  /** Runs one transaction in a new session, until it ends or its client dies. */
  const runSession = (session: string) =>
    new Promise<void>((resolve, reject) => {
      const client = cluster.client(session);
      clientFaults.set(session, async () => {
        if (cluster.draw.chance(0.6))
          return client.withoutHeartbeats(() => cluster.time.sleep(STALL_MS));
        client.die();
        resolve();
      });
      runTransaction(cluster, monitor, client, session).then(resolve, reject);
    });

  const runClient = async (number: number) => {
    for (let i = 0; i < TRANSACTIONS_PER_CLIENT; i++) await runSession(`t${number}.${i}`);
  };

  const runAll = async () => {
    let isOver = false;
    const moving = moveRanges(cluster, ["b", "n"], (moves) => isOver || moves === 2);
    await Promise.all(Array.from({ length: CLIENTS }, (_, number) => runClient(number)));
    isOver = true;
    await cluster.heal();
    await moving;
    monitor.beginCommit("audit", new Map());
    await cluster
      .client("audit")
      .transaction(async (tx) => monitor.compareFinalRows(await tx.list()));
  };

  const waitForDivergence = async () => {
    while (monitor.divergence === undefined) await cluster.time.sleep(500);
  };

  await cluster.until(Promise.race([runAll(), waitForDivergence()]));
  return monitor;
};
