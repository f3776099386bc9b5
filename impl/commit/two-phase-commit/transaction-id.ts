// Transaction ids. The coordinator never reuses one, and later transactions have greater ids.

export interface TransactionId {
  /** Identifies one run of the coordinator. It increases with each restart. */
  readonly start: number;
  /** Counts the transactions within that run, from 1. */
  readonly number: number;
}

/** A transaction id as a string, for use as an object key. */
export type TransactionKey = `${number}.${number}`;

export const toKey = ({ start, number }: TransactionId): TransactionKey => `${start}.${number}`;

export const isBefore = (a: TransactionId, b: TransactionId): boolean =>
  a.start < b.start || (a.start === b.start && a.number < b.number);

export const earliest = (
  first: TransactionId,
  ...others: readonly TransactionId[]
): TransactionId => others.reduce((least, tx) => (isBefore(tx, least) ? tx : least), first);

export const latest = (a: TransactionId, b: TransactionId): TransactionId =>
  isBefore(a, b) ? b : a;

export const parseKey = (key: string): TransactionId => {
  const [start, number] = key.split(".").map(Number);
  return { start, number };
};
