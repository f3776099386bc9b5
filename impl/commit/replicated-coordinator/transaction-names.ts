// The names by which resource managers know the transactions of a replicated coordinator.
//
// Transaction 7 is called `quorate-5f0c2a91d4e7b386-09ac41f2-7`. The first id is that of the log, so
// two coordinators can share a database. A copy of a folder has the same one, and also goes on with
// transaction 8. So the second id is that of a run: whenever a node has started, its first
// transaction logs a new random id, which the names carry from then on.
//
// Work from before the log had an id is called `quorate-7`, and so is that of older clients.

/** The transactions from `first` up to those of the next run. */
export interface Run {
  /** Random hexadecimal digits. */
  readonly id: string;
  readonly first: number;
}

/** Says which names of prepared work belong to a log. */
export interface LogIdentity {
  /** Random hexadecimal digits. */
  readonly logId: string;
  /** The latest runs, oldest first. */
  runs: Run[];
}

/** Matches the names that any coordinator gives, and captures the id of the log and the number. */
export const TRANSACTION_NAME: RegExp = /^quorate-(?:([0-9a-f]{16})-[0-9a-f]{8}-)?([1-9]\d{0,14})$/;

export const findRun = ({ runs }: LogIdentity, transaction: number): Run | undefined =>
  runs.findLast(({ first }) => first <= transaction);

export const formatTransactionName = (
  identity: LogIdentity | undefined,
  transaction: number,
): string => {
  const run = identity && findRun(identity, transaction);
  return run ? `quorate-${identity.logId}-${run.id}-${transaction}` : `quorate-${transaction}`;
};

export interface SortedNames {
  /** The transaction that each name of this log stands for. */
  readonly own: Map<string, number>;
  /** The names that have this log's id, but not the run that it knows for their number. */
  readonly ofUnknownRuns: string[];
}

/** Leaves out the names of other logs. */
export const sortNames = (
  identity: LogIdentity | undefined,
  names: readonly string[],
): SortedNames => {
  const sorted: SortedNames = { own: new Map(), ofUnknownRuns: [] };
  for (const name of names) {
    const [, logId, number] = TRANSACTION_NAME.exec(name) ?? [];
    if (number === undefined) continue;
    if (logId === undefined || name === formatTransactionName(identity, Number(number)))
      sorted.own.set(name, Number(number));
    else if (logId === identity?.logId) sorted.ofUnknownRuns.push(name);
  }
  return sorted;
};
