// Runs random transactions of the real client on a simulated database, under the mapping of the
// database's conformance plan. Nodes and links fail, ranges move, and clients die or stall, so that
// other clients have to finish their transactions.
import { expect } from "vitest";
import { watchConformance } from "../../../../checker/conform/watch.ts";
import { EMPTY_CONFORMANCE_CONTEXT } from "../../../../checker/report/context.ts";
import { explainDivergence } from "../../../../checker/report/divergence-text.ts";
import type { Observer } from "../../../../impl/runtime/simulator/simulation.ts";
import { TransactionFailed } from "../../../../impl/services/database/client/errors.ts";
import type { GroupClient } from "../../../../impl/services/database/client/group-client.ts";
import type { Transaction } from "../../../../impl/services/database/client/transaction.ts";
import {
  createDatabaseMapping,
  DatabaseRun,
  type DatabaseTypes,
} from "../../../../impl/services/database/conformance/database.mapping.ts";
import { KEYS } from "../../../../impl/services/database/conformance/keys.mapping.ts";
import { commitInstance } from "../../../../impl/services/database/conformance/transaction.mapping.ts";
import { moveRanges } from "./moving-ranges.ts";
import { type VirtualCluster, type VirtualOptions, virtualCluster } from "./virtual-cluster.ts";

const SHARDS = 3;
const CLIENTS = 3;
const TRANSACTIONS_PER_CLIENT = 6;
/** Other clients abort a transaction after 5 seconds without a heartbeat. */
const STALL_MS = 7_000;

/** One call of a transaction's function, and what the client reported about it. */
interface Attempt {
  readonly writes: Map<string, string | null>;
  /** It is known once the client sends a `prepare`. */
  name?: string;
  outcome?: "committed" | "aborted" | "unknown";
}

/** Follows a run as `runSetup` does. A step that diverges returns the explanation. */
const observeRun = (run: DatabaseRun): Observer<DatabaseTypes> => {
  const startWatch = (subject: string) =>
    watchConformance(
      commitInstance,
      createDatabaseMapping(subject, () => run),
      { window: 1 },
    );
  const watches = new Map<string, ReturnType<typeof startWatch>>();
  return {
    step: (step) => {
      for (const subject of run.follow(step, step.after)) {
        if (watches.has(subject)) continue;
        watches.set(subject, startWatch(subject));
        watches.get(subject)?.start(step.before);
      }
      for (const watched of watches.values()) {
        const outcome = watched.step(step, step.after);
        if (outcome.verdict !== "conforms")
          return explainDivergence(outcome.divergence, EMPTY_CONFORMANCE_CONTEXT).join("\n");
      }
      return undefined;
    },
  };
};

/** Reads, writes and deletes random keys. */
const runOperations = async (
  { draw }: VirtualCluster,
  tx: Transaction,
  { writes }: Attempt,
  value: string,
): Promise<void> => {
  if (draw.chance(0.1)) await tx.list();
  for (let left = 1 + draw.choose(4); left > 0; left--) {
    const key = KEYS[draw.choose(KEYS.length)];
    if (draw.chance(0.4)) await tx.get(key, { forUpdate: draw.chance(0.3) });
    else writes.set(key, draw.chance(0.2) ? null : value);
  }
  for (const [key, written] of writes)
    await (written === null ? tx.delete(key) : tx.put(key, written));
};

const expectTrueOutcomes = ({ isolation }: DatabaseRun, attempts: readonly Attempt[]): void => {
  for (const { name, writes, outcome } of attempts) {
    const commit = isolation.commits.find((other) => other.name === name);
    if (outcome === "aborted") expect(commit, "an aborted transaction").toBeUndefined();
    else if (outcome === "committed" || commit !== undefined)
      expect(commit?.writes ?? new Map(), "the writes of a committed transaction").toEqual(writes);
  }
};

/**
 * Takes one run, and returns the number of commits. It rejects at the first divergence. `seedBug`
 * changes what a client sends to the groups.
 */
export const runRealClients = async (
  options: Pick<VirtualOptions, "seed" | "isolation" | "size">,
  seedBug = (groups: GroupClient) => groups,
): Promise<number> => {
  const run = new DatabaseRun(SHARDS);
  const attempts = new Map<string, Attempt[]>();
  /** The fault that may strike each session before one of its commit's commands. */
  const clientFaults = new Map<string, () => Promise<void>>();
  const observer = observeRun(run);
  let divergence: string | undefined;
  const cluster: VirtualCluster = virtualCluster({
    ...options,
    faults: { loss: 0.1, crashes: 0.5, crashesOnAppend: 0.01, syncErrors: 0.01 },
    // Short logs make replicas load snapshots.
    keep: 10,
    slack: 100,
    // A divergence is not thrown, because the client might catch it.
    observer: { step: (step) => void (divergence ??= observer.step(step)) },
    intercept: (groups, session) =>
      seedBug({
        ...groups,
        shard: async (of, command) => {
          const attempt = attempts.get(session)?.at(-1);
          if (attempt && command.type === "prepare") attempt.name = command.transaction;
          if (["prepare", "decide", "finish"].includes(command.type) && cluster.draw.chance(0.12))
            await clientFaults.get(session)?.();
          return groups.shard(of, command);
        },
      }),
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
      const own: Attempt[] = [];
      attempts.set(session, own);
      const attempt = (tx: Transaction) => {
        const count = own.push({ writes: new Map() });
        return runOperations(cluster, tx, own[count - 1], `${session}/${count}`);
      };
      const report = (outcome: Attempt["outcome"] & string) => {
        if (own.length > 0) own[own.length - 1].outcome ??= outcome;
      };
      void client
        .transaction(attempt, { onRetry: () => report("aborted") })
        .then(
          () => report("committed"),
          (error) => (error instanceof TransactionFailed ? report(error.outcome) : reject(error)),
        )
        .then(resolve);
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
    const rows = await cluster.client("audit").transaction((tx) => tx.list());
    expect(rows, "the final rows").toEqual(run.isolation.listRows({ from: "", until: null }));
  };

  const waitForDivergence = async () => {
    while (divergence === undefined) await cluster.time.sleep(500);
  };

  await cluster.until(Promise.race([runAll(), waitForDivergence()]));
  if (divergence !== undefined) throw new Error(divergence);
  expectTrueOutcomes(run, [...attempts.values()].flat());
  return run.isolation.commits.length;
};
