// The `Transaction` object that a program uses. Writes are buffered until the commit, and reads see
// them.
import { onKey, type Span } from "../../../transactions/lock-manager.ts";
import { type KeyValue, row } from "../schema.ts";
import type { IsolatedAttempt } from "./attempt.ts";
import { earlierEnd, getPrefixEnd } from "./spans.ts";

/** Selects the rows for `Transaction.list`. A key must meet every condition that is given. */
export interface Wanted {
  /** Only keys with this prefix. */
  readonly prefix?: string;
  /** Only keys from this one on. */
  readonly from?: string;
  /** Only keys before this one. */
  readonly until?: string;
  /** The maximum number of rows. */
  readonly most?: number;
}

/** The reads and writes of one transaction. */
export interface Transaction {
  /** Returns the value, or null if the key does not exist. */
  get(key: string): Promise<string | null>;
  /** Writes a value. Other transactions see it after the commit. */
  put(key: string, value: string): Promise<void>;
  /** Deletes a key, if it exists. */
  delete(key: string): Promise<void>;
  /** Returns rows in the order of their keys. */
  list(wanted?: Wanted): Promise<{ key: string; value: string }[]>;
}

export interface TransactionHandle {
  readonly transaction: Transaction;
  readonly writes: () => KeyValue[];
  /** Waits for the pending calls, and rejects any later ones. */
  readonly end: () => Promise<void>;
}

/** Maximum number of rows to fetch in one request. */
const PAGE_SIZE = 1_000;

export const beginTransaction = (isolated: IsolatedAttempt): TransactionHandle => {
  const readCache = new Map<string, string | null>();
  const written = new Map<string, string | null>();
  let last: Promise<unknown> = Promise.resolve();
  let hasEnded = false;

  /**
   * Runs calls one at a time, even if the program does not await them, because the first one
   * chooses the transaction's home shard.
   */
  const enqueue = <T>(run: () => Promise<T>): Promise<T> => {
    if (hasEnded)
      return Promise.reject(
        new Error("the transaction has ended: await all its calls before its function returns"),
      );
    const next = last.then(run);
    last = next.catch(() => undefined);
    return next;
  };

  const fetchRows = async ({ from, until }: Span, most: number): Promise<KeyValue[]> => {
    const rows: KeyValue[] = [];
    for (let at = from; ; ) {
      const found = await isolated.read(at, until, Math.min(PAGE_SIZE, most - rows.length));
      rows.push(...found.rows);
      if (found.until === until || found.until === null || rows.length >= most) return rows;
      at = found.until;
    }
  };

  const put = (key: string, value: string | null): Promise<void> =>
    enqueue(async () => {
      const { key: name } = validateRow({ key, value });
      written.set(name, value);
    });

  const transaction: Transaction = {
    get: (key) =>
      enqueue(async () => {
        validateRow({ key, value: null });
        const known = written.has(key) ? written.get(key) : readCache.get(key);
        if (known !== undefined) return known;
        const [found] = await fetchRows(onKey(key), 1);
        const value = found?.value ?? null;
        readCache.set(key, value);
        return value;
      }),
    put: (key, value) => put(key, value),
    delete: (key) => put(key, null),
    list: (wanted = {}) =>
      enqueue(async () => {
        const { most = Number.POSITIVE_INFINITY, ...input } = wanted;
        if (most !== Number.POSITIVE_INFINITY && !(Number.isInteger(most) && most >= 0))
          throw new RangeError(`most must be a whole number of at least 0, but it is ${most}`);
        const span = toSpan(input);
        if (span.until !== null && span.until <= span.from) return [];
        const buffered = [...written].filter(
          ([key]) => span.from <= key && (span.until === null || key < span.until),
        );
        const found = new Map<string, string | null>();
        // Fetch extra rows, because each buffered write may be a deletion that hides one.
        for (const { key, value } of await fetchRows(span, most + buffered.length))
          found.set(key, value);
        for (const [key, value] of buffered) found.set(key, value);
        const rows = [...found].flatMap(([key, value]) => (value === null ? [] : [{ key, value }]));
        return rows.sort((one, other) => (one.key < other.key ? -1 : 1)).slice(0, most);
      }),
  };
  const end = async (): Promise<void> => {
    hasEnded = true;
    await last;
  };
  return { transaction, writes: () => [...written].map(([key, value]) => ({ key, value })), end };
};

const validateRow = (input: KeyValue): KeyValue => {
  const { data, error } = row.safeParse(input);
  if (data === undefined)
    throw new RangeError(
      error.issues.map(({ path, message }) => `${path.join(".")}: ${message}`).join("; "),
    );
  return data;
};

const toSpan = ({ prefix = "", from = "", until }: Wanted): Span => ({
  from: from > prefix ? from : prefix,
  until: earlierEnd(until ?? null, getPrefixEnd(prefix)),
});
