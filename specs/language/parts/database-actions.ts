// The steps that a database may take between the steps of the processes.
//
// Every database breaks a deadlock in the end, so that is a recovery. The other steps may happen every time or never, depending
// on the database and on timing. They have the role "request", of which nothing is assumed.

import type { ListRequests, PartAction } from "../part.ts";
import { INTERNAL } from "../process-metadata.ts";
import type { Untyped } from "../processes/process-context.ts";
import type { DatabaseConfig, RowId } from "./database-state.ts";
import { openTransaction } from "./database-transaction.ts";

type ClientAction = PartAction<{ client: any }>;

export const createDatabaseActions = (config: DatabaseConfig): Record<string, ClientAction> => {
  const { rows, hasSnapshots, hasOptionalRows, isSerializable, canMissRows } = config;
  return {
    ...(hasSnapshots && { StartsStatement: createSnapshotAction(config) }),
    ...(canMissRows && { StartsStatement: createMissAction(config) }),
    ...(rows.length > 1 && { BreaksDeadlock: createDeadlockAction(config) }),
    ...((isSerializable || (hasSnapshots && hasOptionalRows)) && { FindsConflict: createConflictAction(config) }),
  };
};

/** A first statement takes its snapshot before it gets its lock, so another transaction can commit in between. */
const createSnapshotAction = (config: DatabaseConfig): ClientAction => ({
  environment: true,
  role: "request",
  params: { client: config.by },
  enabledIf: "the client is about to lock a row in its first statement",
  guard: (db, { client }, listRequests) => {
    if (db.active.has(client)) return false;
    const requests = listRequests!(client, "canLock");
    const isAboutToLock = requests.length > 0 && requests.every(({ granted }) => granted.length > 0);
    return isAboutToLock || requests.some(({ denied }) => denied.length > 0);
  },
  effect: (db, { client }) => openTransaction(config, db, client).begin(),
});

/** In PostgreSQL, a statement that waits for a deleted row does not find the row that is inserted in its place. */
const createMissAction = ({ by, rows }: DatabaseConfig): ClientAction => {
  const listMissed = (db: Untyped, client: any, listRequests: ListRequests): RowId[] => {
    const { replaced, missed } = db[INTERNAL];
    if (!rows.some(([table, key]) => replaced[table].has(key))) return [];
    return listRequests(client, "canLock")
      .flatMap(({ denied }) => denied as readonly RowId[])
      .filter(([table, key]) => replaced[table].has(key) && !missed[client][table].has(key));
  };
  return {
    environment: true,
    role: "request",
    params: { client: by },
    enabledIf: "the client waits for a row that was deleted and inserted again",
    guard: (db, { client }, listRequests) => listMissed(db, client, listRequests!).length > 0,
    effect: (db, { client }, listRequests) => {
      for (const [table, key] of listMissed(db, client, listRequests!)) db[INTERNAL].missed[client][table].add(key);
    },
  };
};

/** Any of the transactions that wait for each other can be aborted. */
const createDeadlockAction = (config: DatabaseConfig): ClientAction => ({
  environment: true,
  role: "recovery",
  params: { client: config.by },
  enabledIf: "the client is among transactions that wait for each other's locks",
  guard: (db, { client }, listRequests) => {
    const listBlockers = (waiter: unknown): unknown[] => {
      const requests = listRequests!(waiter, "canLock");
      if (requests.some(({ denied }) => denied.length === 0)) return [];
      const holders = requests.flatMap(({ denied }) => denied.map(([table, key]) => db.locks[table][key].by));
      return holders.filter((holder) => holder !== waiter);
    };
    // A set's iterator also visits the members that are added during the loop.
    const blockers = new Set(listBlockers(client));
    for (const blocker of blockers) for (const next of listBlockers(blocker)) blockers.add(next);
    return blockers.has(client);
  },
  effect: (db, { client }) => openTransaction(config, db, client).abort(),
});

/** Where some databases fail a commit and others do not, this step selects the failure. */
const createConflictAction = (config: DatabaseConfig): ClientAction => ({
  environment: true,
  role: "request",
  params: { client: config.by },
  enabledIf: "the transaction has a conflict for which only some databases abort it",
  guard: (db, { client }) => {
    const transaction = openTransaction(config, db, client);
    if (transaction.isMarked("victims")) return false;
    const isDoubtful = ([table, key]: RowId): boolean =>
      transaction.isOverwritten(table, key) && (config.isSerializable || db[table][key] === null);
    return (transaction.isMarked("atRisk") || config.rows.some(isDoubtful)) && !transaction.mustFail(transaction.listLocks());
  },
  effect: (db, { client }) => openTransaction(config, db, client).mark("victims"),
});
