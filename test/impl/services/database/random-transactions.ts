// Runs random transactions and records their history. Each write appends its transaction's name to
// the value, so a read identifies its writer, and the final value gives the version order.

import { TransactionFailed } from "../../../../impl/services/database/client/errors.ts";
import type { Transaction } from "../../../../impl/services/database/client/transaction.ts";
import type {
  Committed,
  TransactionHistory,
  VersionRead,
} from "../../../../specs/histories/dependencies.ts";
import type { Client, Cluster } from "./cluster.ts";

export const KEYS = ["a", "b", "m", "n", "y", "z"];

type History = TransactionHistory<string, string>;
type Read = VersionRead<string, string>;
/** One run of a transaction's function. The outcome "open" means unknown. */
interface Attempt {
  readonly id: string;
  readonly reads: Read[];
  readonly written: Set<string>;
  readonly after: ReadonlySet<string>;
  outcome: "committed" | "aborted" | "open";
}

export interface Workload {
  readonly clients: number;
  readonly transactions: number;
  /** Ranges are split, merged and moved all the time. */
  readonly moves?: boolean;
}

export interface Outcome {
  readonly history: History;
  /** Committed writes that are missing from the final values. */
  readonly lost: readonly string[];
  readonly retries: Readonly<Record<string, number>>;
}

const writersOf = (value: string | null): string[] => (value === null ? [] : value.split(" "));

export const runRandomTransactions = async (
  cluster: Cluster,
  { clients, transactions, moves = false }: Workload,
): Promise<Outcome> => {
  const { draw, time } = cluster;
  const attempts: Attempt[] = [];
  const retries: Record<string, number> = {};

  const body = async (tx: Transaction, attempt: Attempt): Promise<void> => {
    const { written } = attempt;
    const recordRead = (key: string, value: string | null, scanned: boolean): void => {
      if (!written.has(key))
        attempt.reads.push({ key, from: writersOf(value).at(-1) ?? null, scanned });
    };
    for (let step = 0; step < 1 + draw.choose(4); step++) {
      const key = KEYS[draw.choose(KEYS.length)];
      const kind = draw.choose(5);
      if (kind === 0) {
        const rows = new Map((await tx.list({ from: key })).map((row) => [row.key, row.value]));
        for (const other of KEYS)
          if (other >= key) recordRead(other, rows.get(other) ?? null, true);
        continue;
      }
      const value = await tx.get(key, { forUpdate: kind === 4 || draw.chance(0.1) });
      recordRead(key, value, false);
      if (kind > 2 && !written.has(key)) {
        await tx.put(key, [...writersOf(value), attempt.id].join(" "));
        written.add(key);
      }
      if (draw.chance(0.3)) await time.sleep(draw.choose(30));
    }
  };

  const runOne = async (db: Client, name: string): Promise<void> => {
    let last: Attempt | undefined;
    let tries = 0;
    const run = async (tx: Transaction): Promise<void> => {
      if (last) last.outcome = "aborted";
      const after = new Set(
        attempts.filter(({ outcome }) => outcome === "committed").map(({ id }) => id),
      );
      last = { id: `${name}.${++tries}`, reads: [], written: new Set(), after, outcome: "open" };
      attempts.push(last);
      await body(tx, last);
    };
    const onRetry = (reason: string): void => {
      retries[reason] = (retries[reason] ?? 0) + 1;
    };
    try {
      await db.transaction(run, { onRetry });
      if (last) last.outcome = "committed";
    } catch (error) {
      if (!(error instanceof TransactionFailed)) throw error;
      if (last && error.outcome === "aborted") last.outcome = "aborted";
    }
  };

  let isOver = false;
  const client = async (number: number): Promise<void> => {
    let db = cluster.client();
    for (let i = 0; i < transactions; i++) {
      const attempt = runOne(db, `t${number}-${i}`);
      if (!draw.chance(0.05)) await attempt;
      else {
        await time.sleep(draw.choose(100));
        db.die();
        db = cluster.client();
      }
      await time.sleep(draw.choose(50));
    }
  };
  const mover = async (): Promise<void> => {
    const db = cluster.client();
    while (!isOver) {
      const key = KEYS[draw.choose(KEYS.length)];
      const change = [() => db.split(key), () => db.move(key, draw.choose(3)), () => db.merge(key)][
        draw.choose(3)
      ];
      // A random change may be invalid, and nodes may be down.
      await change().catch(() => undefined);
      await time.sleep(draw.choose(200));
    }
  };

  const work = async (): Promise<Map<string, string[]>> => {
    const moving = moves ? mover() : undefined;
    await Promise.all(Array.from({ length: clients }, (_, i) => client(i)));
    isOver = true;
    await cluster.heal();
    await moving;
    const rows = await cluster.client().transaction((tx) => tx.list());
    return new Map(rows.map(({ key, value }) => [key, writersOf(value)]));
  };
  const versions = await cluster.until(work());
  const lost = attempts.flatMap(({ id, written, outcome }) =>
    outcome === "committed"
      ? [...written].filter((key) => !versions.get(key)?.includes(id)).map((key) => `${id}: ${key}`)
      : [],
  );
  return { history: buildHistory(attempts, versions), lost, retries };
};

const buildHistory = (
  attempts: readonly Attempt[],
  versions: ReadonlyMap<string, readonly string[]>,
): History => {
  const written = new Set([...versions.values()].flat());
  const readers = new Set(attempts.flatMap(({ reads }) => reads.map(({ from }) => from)));
  // An attempt with an unknown outcome has committed if its writes are visible. Otherwise it
  // affects nothing.
  const isCommitted = ({ id, outcome }: Attempt) =>
    outcome === "committed" || (outcome === "open" && written.has(id));
  const committed: Committed<string, string>[] = attempts.filter(isCommitted);
  const aborted = attempts.filter(
    (attempt) =>
      !isCommitted(attempt) && (attempt.outcome === "aborted" || readers.has(attempt.id)),
  );
  return {
    committed,
    aborted: new Set(aborted.map(({ id }) => id)),
    versions: new Map(KEYS.map((key) => [key, versions.get(key) ?? []])),
    nameOf: (id) => id,
  };
};
