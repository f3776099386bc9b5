/**
 * Timestamp ordering: each transaction has a timestamp from its beginning, and the result is as if they had run one after the other
 * in the order of their timestamps. Nothing is locked. Whoever comes too late for a key is told so, and has to start again with a
 * new timestamp. A read waits until the last writer has ended, which is always an earlier transaction, so there is no deadlock.
 *
 * The table is plain JSON that the functions edit in place. Timestamps are numbers, no two alike: for example Lamport clocks
 * (`impl/clocks/lamport-clock.ts`) times the number of nodes, plus the node's number.
 *
 * Source: Bernstein and Goodman, "Concurrency Control in Distributed Database Systems", ACM Computing Surveys 13(2), 1981, section 4.
 * Spec:   specs/transactions/timestamp-ordering.ts, with the same rules.
 */

interface Write {
  /** The timestamp of the transaction. */
  readonly by: number;
  readonly value: string | null;
}

interface KeyHistory {
  /** Of all transactions that have read it, the latest. 0 if there was none. */
  reader: number;
  /** Writes that stand, the latest last. Only the first can be of a transaction that has committed. */
  writes: Write[];
}

export interface TimestampTable {
  keys: Record<string, KeyHistory>;
  /** Transactions that have written and not ended, with what they have written. */
  running: Record<number, string[]>;
}

const initial = (): TimestampTable => ({ keys: Object.create(null), running: {} });

/** `late`: abort, and start again. `waits`: ask again once the transaction `for` has ended. */
export type ReadAnswer =
  | { readonly type: "value"; readonly value: string | null }
  | { readonly type: "late" }
  | { readonly type: "waits"; readonly for: number };

const read = (table: TimestampTable, transaction: number, key: string): ReadAnswer => {
  const found = (table.keys[key] ??= { reader: 0, writes: [] });
  const last = found.writes.at(-1);
  if (last !== undefined && last.by > transaction) return { type: "late" };
  if (last !== undefined && last.by !== transaction && last.by in table.running)
    return { type: "waits", for: last.by };
  found.reader = Math.max(found.reader, transaction);
  return { type: "value", value: last?.value ?? null };
};

/** Whether the write came in time. If not: abort, and start again. */
const write = (
  table: TimestampTable,
  transaction: number,
  key: string,
  value: string | null,
): boolean => {
  const found = (table.keys[key] ??= { reader: 0, writes: [] });
  const last = found.writes.at(-1);
  if (found.reader > transaction || (last !== undefined && last.by > transaction)) return false;
  if (last?.by === transaction) found.writes.pop();
  found.writes.push({ by: transaction, value });
  const written = (table.running[transaction] ??= []);
  if (!written.includes(key)) written.push(key);
  return true;
};

const commit = (table: TimestampTable, transaction: number): void => {
  const written = table.running[transaction] ?? [];
  delete table.running[transaction];
  for (const key of written) {
    const found = table.keys[key];
    // No abort can bring back what was committed before.
    const latest = found.writes.findLastIndex(({ by }) => !(by in table.running));
    found.writes.splice(0, latest);
  }
};

/** Its writes are gone, as if they had never been. */
const abort = (table: TimestampTable, transaction: number): void => {
  for (const key of table.running[transaction] ?? [])
    table.keys[key].writes = table.keys[key].writes.filter(({ by }) => by !== transaction);
  delete table.running[transaction];
};

export const timestampOrdering = { initial, read, write, commit, abort } as const;
