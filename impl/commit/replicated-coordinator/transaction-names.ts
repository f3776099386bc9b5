// The names by which resource managers know the transactions of a replicated coordinator.
//
// The log with the id 5f0c2a91d4e7b386 calls transaction 7 `quorate-5f0c2a91d4e7b386-7`, so two
// coordinators can share a database. Work from before the log had an id is called `quorate-7`, and
// so is that of older clients.
import type { LogIdentity } from "./coordinator.ts";

/** Matches the names that any coordinator gives, and captures the id and the number. */
export const TRANSACTION_NAME: RegExp = /^quorate-(?:([0-9a-f]{16})-)?([1-9]\d{0,14})$/;

export const formatTransactionName = (
  identity: LogIdentity | undefined,
  transaction: number,
): string =>
  identity !== undefined && transaction >= identity.first
    ? `quorate-${identity.logId}-${transaction}`
    : `quorate-${transaction}`;

/** Returns the transaction that each name stands for, and leaves out the names of other logs. */
export const parseOwnNames = (
  identity: LogIdentity | undefined,
  names: readonly string[],
): Map<string, number> => {
  const transactions = new Map<string, number>();
  for (const name of names) {
    const [, logId, number] = TRANSACTION_NAME.exec(name) ?? [];
    if (number !== undefined && (logId === undefined || logId === identity?.logId))
      transactions.set(name, Number(number));
  }
  return transactions;
};
