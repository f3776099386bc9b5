// What a program sees of a transaction. Writes stay here until it commits; reads find them.
import { onKey, type Span } from "../../../transactions/lock-manager.ts";
import { type KeyValue, row } from "../schema.ts";
import type { IsolatedAttempt } from "./attempt.ts";
import { earlierEnd, getPrefixEnd } from "./spans.ts";

/** The keys that begin with `prefix`, are at least `from`, and are less than `until`. Each condition is optional. */
export interface Wanted {
  readonly prefix?: string;
  readonly from?: string;
  readonly until?: string;
  /** So many rows at most. */
  readonly most?: number;
}

export interface Transaction {
  /** null if there is no such key. */
  get(key: string): Promise<string | null>;
  put(key: string, value: string): Promise<void>;
  delete(key: string): Promise<void>;
  /** In the order of their keys. */
  list(wanted?: Wanted): Promise<{ key: string; value: string }[]>;
}

export interface TransactionHandle {
  readonly transaction: Transaction;
  readonly writes: () => KeyValue[];
  /** Done when nothing is asked any more; no call has an effect afterwards. */
  readonly end: () => Promise<void>;
}

/** Rows in an answer at most. */
const PAGE_SIZE = 1_000;

export const beginTransaction = (isolated: IsolatedAttempt): TransactionHandle => {
  const seen = new Map<string, string | null>();
  const written = new Map<string, string | null>();
  let last: Promise<unknown> = Promise.resolve();
  let hasEnded = false;

  /** One after the other, also if the program does not wait: the first one decides on the transaction's home. */
  const inTurn = <T>(run: () => Promise<T>): Promise<T> => {
    if (hasEnded)
      return Promise.reject(
        new Error("the transaction has ended: wait for all its calls before its function returns"),
      );
    const next = last.then(run);
    last = next.catch(() => undefined);
    return next;
  };

  const rowsIn = async ({ from, until }: Span, most: number): Promise<KeyValue[]> => {
    const rows: KeyValue[] = [];
    for (let at = from; ; ) {
      const found = await isolated.read(at, until, Math.min(PAGE_SIZE, most - rows.length));
      rows.push(...found.rows);
      if (found.until === until || found.until === null || rows.length >= most) return rows;
      at = found.until;
    }
  };

  const put = (key: string, value: string | null): Promise<void> =>
    inTurn(async () => {
      const { key: name } = validateRow({ key, value });
      written.set(name, value);
    });

  const transaction: Transaction = {
    get: (key) =>
      inTurn(async () => {
        validateRow({ key, value: null });
        const known = written.has(key) ? written.get(key) : seen.get(key);
        if (known !== undefined) return known;
        const [found] = await rowsIn(onKey(key), 1);
        const value = found?.value ?? null;
        seen.set(key, value);
        return value;
      }),
    put: (key, value) => put(key, value),
    delete: (key) => put(key, null),
    list: (wanted = {}) =>
      inTurn(async () => {
        const { most = Number.POSITIVE_INFINITY, ...given } = wanted;
        if (most !== Number.POSITIVE_INFINITY && !(Number.isInteger(most) && most >= 0))
          throw new RangeError(`most must be a whole number of at least 0, but it is ${most}`);
        const span = toSpan(given);
        if (span.until !== null && span.until <= span.from) return [];
        const own = [...written].filter(
          ([key]) => span.from <= key && (span.until === null || key < span.until),
        );
        const found = new Map<string, string | null>();
        // Own deletions may take the place of as many rows.
        for (const { key, value } of await rowsIn(span, most + own.length)) found.set(key, value);
        for (const [key, value] of own) found.set(key, value);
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

const validateRow = (given: KeyValue): KeyValue => {
  const { data, error } = row.safeParse(given);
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
