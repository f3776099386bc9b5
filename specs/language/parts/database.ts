// A ready-made part: tables with transactions and row locks. Where databases differ, it has the outcomes of each.
//
// database-state.ts declares its variable, database-transaction.ts runs statements, and database-actions.ts has the steps that
// it takes by itself.

import { type Client, createEmptyValue, type Part, readSharedOption, requireDomain } from "../part.ts";
import { INTERNAL } from "../process-metadata.ts";
import type { Untyped } from "../processes/process-context.ts";
import { SpecError } from "../spec-error.ts";
import type { Domain, Editable } from "../types/domain.ts";
import { record } from "../types/state.ts";
import type { Initial, ValueType } from "../types/type.ts";
import { rejectUnknownMembers } from "../unknown-members.ts";
import { createDatabaseActions } from "./database-actions.ts";
import { configureDatabase, declareBookkeeping, type Tables } from "./database-state.ts";
import { openTransaction, Transaction } from "./database-transaction.ts";

const ISOLATION_LEVELS = ["readUncommitted", "readCommitted", "snapshotIsolation", "serializable"] as const;

/** The fields of the variable that are not tables. */
const BOOKKEEPING = ["locks", "active", "overwritten", "read", INTERNAL];

type DatabaseActions = Record<"StartsStatement" | "BreaksDeadlock" | "FindsConflict", { client: any }>;
type Key<T extends Tables, N extends keyof T> = T[N]["keys"]["values"][number];
type Row<T extends Tables, N extends keyof T> = T[N]["values"] extends ValueType<infer V> ? V : never;
/** A read returns a copy, which the step may edit. */
type RowCopy<T extends Tables, N extends keyof T> = Editable<Row<T, N>>;

/** The options of `database`. */
export interface DatabaseOptions<T extends Tables> {
  /** The processes that run transactions, one at a time each. */
  readonly by: Domain<any>;
  /** Each table maps keys to rows: `{ balance: mapOf(Account, Money) }`. Use `optional` for rows that may not exist. */
  readonly tables: T;
  /** The initial rows, as in a spec's `init`. */
  readonly init: Initial<NoInfer<T>>;
  /** The isolation level of all transactions (default: `"readCommitted"`). */
  readonly isolation?: (typeof ISOLATION_LEVELS)[number];
  /** Lets processes of different kinds that have the same id act as one client. */
  readonly shared?: boolean;
}

/** The queries on a database that both guards and effects can call. */
export interface DatabaseReads<T extends Tables> {
  /** Whether the step can go ahead without waiting for a lock on the row. A step that locks a row waits with this guard. */
  canLock<N extends keyof T>(table: N, key: Key<T, N>): boolean;
  /** Returns the last committed row, outside any transaction. */
  peek<N extends keyof T>(table: N, key: Key<T, N>): RowCopy<T, N>;
}

/** The operations on a database that effects can call. The first statement begins a transaction. */
export interface DatabaseWrites<T extends Tables> {
  /** Returns a copy of the transaction's own write, or else of the row that its isolation level shows. It never waits. */
  select<N extends keyof T>(table: N, key: Key<T, N>): RowCopy<T, N>;
  /** Like `select`, but also locks the row until the transaction ends. A row that does not exist is not locked. */
  selectForUpdate<N extends keyof T>(table: N, key: Key<T, N>): RowCopy<T, N>;
  /** Locks the row and writes it, whether or not it exists. `null` deletes it. */
  update<N extends keyof T>(table: N, key: Key<T, N>, row: Row<T, N>): void;
  /** Locks and writes a new row. If the key exists, it aborts the transaction and returns false. */
  insert<N extends keyof T>(table: N, key: Key<T, N>, row: NonNullable<Row<T, N>>): boolean;
  /** Commits. A failure is an error here, so use `tryCommit` where one can happen. */
  commit(): void;
  /** Commits and returns true, or rolls back after a conflict, a deadlock or a duplicate key and returns false. */
  tryCommit(): boolean;
  /** Discards the transaction's writes and releases its locks. */
  rollback(): void;
}

/**
 * A database with row locks. A write locks its row until the transaction ends, and a crash rolls the transaction back.
 * Properties read the committed rows, as in `s.db.balance[account]`.
 */
export const database = <T extends Tables>(
  options: DatabaseOptions<T>,
): Part<T, DatabaseReads<T>, DatabaseWrites<T>, DatabaseActions> => {
  validateOptions(options);
  const { by, tables, init, isolation = "readCommitted" } = options;
  const config = configureDatabase(by, tables, isolation);
  const bookkeeping = declareBookkeeping(config);

  const open = (db: Untyped, client: Client) => {
    const transaction = new Transaction(config, db, client);
    return {
      reads: {
        canLock: (table: string, key: unknown) => transaction.canLock(table, key),
        peek: (table: string, key: unknown) => transaction.peek(table, key),
      },
      writes: {
        select: (table: string, key: unknown) => transaction.select(table, key),
        selectForUpdate: (table: string, key: unknown) => transaction.selectForUpdate(table, key),
        update: (table: string, key: unknown, row: unknown) => transaction.update(table, key, row),
        insert: (table: string, key: unknown, row: unknown) => transaction.insert(table, key, row),
        commit: () => transaction.commit(),
        tryCommit: () => transaction.tryCommit(),
        rollback: () => transaction.rollback(),
      },
    };
  };

  return {
    by,
    shared: readSharedOption("database", options),
    fields: { ...tables, ...bookkeeping },
    init: { ...init, ...createEmptyValue(record(bookkeeping)) },
    open: open as never,
    getCallTypes: ({ args: [table] }) => {
      if (table === undefined) return {};
      const { keys, values: row } = tables[table as string];
      return { args: [undefined, keys, row], result: row };
    },
    bookkeeping: BOOKKEEPING,
    actions: createDatabaseActions(config) as never,
    onCrash: (db, client) => new Transaction(config, db, client).rollback(),
    isHeldBy: (db, id) => openTransaction(config, db, id).isOpen(),
    hasOpenTransaction: (db, client) => new Transaction(config, db, client).listLocks().length > 0,
  };
};

const validateOptions = (options: DatabaseOptions<Tables> | Untyped): void => {
  rejectUnknownMembers("database", options, ["by", "tables", "init", "isolation", "shared"]);
  requireDomain("database: by", options?.by);
  const { tables = {}, isolation = "readCommitted" } = options;
  if (!ISOLATION_LEVELS.includes(isolation))
    throw new SpecError(`database: unknown isolation level "${isolation}"; the levels are ${ISOLATION_LEVELS.join(", ")}.`);
  if (Object.keys(tables).length === 0) throw new SpecError("database: give it a table: tables: { name: mapOf(Key, Row) }.");
  for (const [name, table] of Object.entries<Untyped>(tables)) {
    if (BOOKKEEPING.includes(name)) throw new SpecError(`database: a table cannot be called "${name}". Rename it.`);
    if (table?.kind !== "map" || ["map", "set"].includes(table.values?.kind))
      throw new SpecError(`database: expected the table ${name} to be mapOf(Key, Row), where a row is not a map or a set.`);
  }
};
