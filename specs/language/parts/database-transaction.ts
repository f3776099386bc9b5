// The statements of one client of a database.
import { copyLiteral } from "../copy-literal.ts";
import { toInitialForm } from "../map-literal.ts";
import { suggestion } from "../nearest.ts";
import type { Client } from "../part.ts";
import { INTERNAL } from "../process-metadata.ts";
import { initialise } from "../processes/fault.ts";
import type { Untyped } from "../processes/process-context.ts";
import { StepError } from "../processes/step-error.ts";
import { clearRows, copyRow, type DatabaseConfig, isOptionalTable, type RowId } from "./database-state.ts";
import { SerializationGraph } from "./serialization-graph.ts";

const LOCKING_STATEMENTS = ["selectForUpdate", "update", "insert"];
/** The sets of clients in the internal state. database-state.ts describes them. */
const MARKS = ["aborted", "atRisk", "victims"] as const;

/** A view of the database's variable. It has no state of its own. */
export class Transaction {
  readonly #config: DatabaseConfig;
  readonly #db: Untyped;
  readonly #client: Client;

  constructor(config: DatabaseConfig, db: Untyped, client: Client) {
    this.#config = config;
    this.#db = db;
    this.#client = client;
  }

  canLock(table: string, key: any): boolean {
    if (!this.#isLockedByOther(table, key) || this.isMarked("aborted")) return true;
    // Whether a statement waits can depend on its kind: only a write waits for an uncommitted insert, and an insert does not
    // wait for a row that is merely locked. So try the step, which fails if it does need the lock.
    if (!isOptionalTable(this.#config.tables[table])) return false;
    if (this.#getLock(table, key).written && this.#getVisible(table, key) !== null) return false;
    const calls = this.#client.previewCalls?.() ?? [];
    return calls.some(({ name, args }) => LOCKING_STATEMENTS.includes(name) && args[0] === table && args[1] === key);
  }

  peek(table: string, key: any): unknown {
    return copyRow(this.#config.tables[this.#checkTable(table)].values, this.#db[table][key]);
  }

  select(table: string, key: any): unknown {
    const { tables, readsUncommitted } = this.#config;
    const lock = this.#getLock(table, key);
    this.#beginRead(table, key);
    return copyRow(tables[table].values, readsUncommitted && lock !== null ? lock.row : this.#getVisible(table, key));
  }

  selectForUpdate(table: string, key: any): unknown {
    const { tables, canMissRows } = this.#config;
    this.#beginRead(this.#checkTable(table), key);
    const isMissed = canMissRows && this.#db[INTERNAL].missed[this.#client.id()][table].has(key);
    if (isMissed) this.#db[INTERNAL].missed[this.#client.id()][table].remove(key);
    const row = isMissed ? null : this.#getVisible(table, key);
    if (!this.#holdsLock(table, key)) {
      if (row !== null) this.#lock(table, key, copyRow(tables[table].values, row), false);
      // A row that was inserted since the snapshot is a conflict in some databases, and one that was deleted in all.
      if (this.isOverwritten(table, key) && row === null) this.mark("atRisk");
      else if (this.isOverwritten(table, key) && this.#db[table][key] === null) this.mark("victims");
    }
    return copyRow(tables[table].values, row);
  }

  update(table: string, key: any, row: unknown): void {
    const { tables, canMissRows } = this.#config;
    const lock = this.#getLock(table, key);
    // A delete that finds no row locks nothing.
    if (row === null && isOptionalTable(tables[table]) && this.selectForUpdate(table, key) === null) return;
    if (canMissRows) {
      const { missed, replaced } = this.#db[INTERNAL];
      missed[this.#client.id()][table].remove(key);
      if (this.#holdsLock(table, key) && lock?.row === null && this.#db[table][key] !== null) replaced[table].add(key);
    }
    this.#lock(table, key, copyLiteral(row), true);
  }

  insert(table: string, key: any, row: unknown): boolean {
    if (!isOptionalTable(this.#config.tables[this.#checkTable(table)]))
      throw new StepError(`every row of ${table} exists, so none can be inserted. Declare it as mapOf(Key, optional(Row)).`);
    if (row === null) throw new StepError("insert needs a row. To delete one, call update(table, key, null).");
    if (this.isMarked("aborted")) return false;
    const lock = this.#getLock(table, key);
    if (lock?.written) this.#requireUnlocked(table, key);
    // A unique index sees the latest row, whatever the snapshot shows.
    const isNew = (lock?.written ? lock.row : this.#db[table][key]) === null;
    this.begin();
    if (isNew) this.update(table, key, row);
    else this.abort();
    return isNew;
  }

  commit(): void {
    const reason = this.isMarked("aborted")
      ? "was aborted by a deadlock or a duplicate key"
      : "conflicts with one that committed first";
    if (!this.tryCommit()) throw new StepError(`the transaction ${reason}. Use tryCommit, and handle the failure.`);
  }

  tryCommit(): boolean {
    const locked = this.listLocks();
    const commits = !this.mustFail(locked) && !(this.isMarked("victims") && this.#mayFail(locked));
    if (commits) this.#applyWrites(locked);
    this.#end(locked, commits);
    return commits;
  }

  rollback(): void {
    this.#end(this.listLocks(), false);
  }

  /** Takes the snapshot, unless the transaction has one. */
  begin(): void {
    if (this.#config.hasSnapshots) this.#db.active.add(this.#client.id());
  }

  /** Discards the writes and releases the locks. The transaction stays open until its process ends it. */
  abort(): void {
    this.#release(this.listLocks(), false);
    this.mark("aborted");
  }

  /** Whether every database fails the commit. */
  mustFail(locked: readonly RowId[]): boolean {
    if (this.isMarked("aborted")) return true;
    // The first committer of a row wins, but a key that it deleted is free to be inserted again.
    if (locked.some(([table, key]) => this.isOverwritten(table, key) && this.#db[table][key] !== null)) return true;
    return this.#config.isSerializable && this.#graph().closesCycle(this.#client.id(), this.#listChanges(locked));
  }

  isOpen(): boolean {
    if (this.#config.hasSnapshots) return this.#db.active.has(this.#client.id());
    return this.isMarked("aborted") || this.listLocks().length > 0;
  }

  listLocks(): RowId[] {
    return this.#config.rows.filter(([table, key]) => this.#holdsLock(table, key));
  }

  /** Whether another transaction has committed the row since the snapshot. */
  isOverwritten(table: string, key: any): boolean {
    return this.#config.hasSnapshots && this.#db.overwritten[this.#client.id()][table][key] !== null;
  }

  isMarked(mark: (typeof MARKS)[number]): boolean {
    return this.#config.canAbort && this.#isClient() && this.#db[INTERNAL][mark].has(this.#client.id());
  }

  mark(mark: (typeof MARKS)[number]): void {
    this.#db[INTERNAL][mark].add(this.#client.id());
  }

  /** PostgreSQL tracks reads by page or by table, so any concurrent commit can fail a serializable writer. */
  #mayFail(locked: readonly RowId[]): boolean {
    const { isSerializable } = this.#config;
    return this.isMarked("atRisk") || locked.some(([table, key]) => isSerializable || this.isOverwritten(table, key));
  }

  #applyWrites(locked: readonly RowId[]): void {
    const db = this.#db;
    const { tables, rows, hasSnapshots, isSerializable } = this.#config;
    const written = locked.filter(([table, key]) => this.#getLock(table, key).written);
    const others = hasSnapshots ? [...db.active].filter((other) => !this.#client.is(other)) : [];
    if (isSerializable) {
      this.#graph().add(this.#client.id(), this.#listChanges(locked));
      // A writer that commits after a concurrent one can fail even a read-only transaction.
      if (written.length > 0 && rows.some(([table, key]) => this.isOverwritten(table, key)))
        for (const other of others) db[INTERNAL].atRisk.add(other);
    }
    for (const [table, key] of written) {
      for (const other of others) db.overwritten[other][table][key] ??= { row: this.peek(table, key) };
      const { values } = tables[table];
      initialise(values, db[table], key, toInitialForm(values, this.#getLock(table, key).row));
    }
  }

  #end(locked: readonly RowId[], hasCommitted: boolean): void {
    const db = this.#db;
    const config = this.#config;
    // Without snapshots, a process that is not among the clients can read, and has nothing to end.
    if (!config.hasSnapshots && !this.#isClient()) return;
    const id = this.#client.id();
    this.#release(locked, hasCommitted);
    if (config.isSerializable) {
      this.#graph().forget(id);
      clearRows(config, db.read[id]);
    }
    if (config.hasSnapshots) {
      for (const [table, key] of config.rows) db.overwritten[id][table][key] = null;
      db.active.remove(id);
    }
    if (config.canMissRows) clearRows(config, db[INTERNAL].missed[id]);
    if (config.canAbort) for (const mark of MARKS) db[INTERNAL][mark].remove(id);
  }

  #release(locked: readonly RowId[], hasCommitted: boolean): void {
    for (const [table, key] of locked) {
      this.#db.locks[table][key] = null;
      if (!this.#config.canMissRows) continue;
      const { replaced, missed } = this.#db[INTERNAL];
      if (!hasCommitted && replaced[table].has(key))
        for (const other of this.#config.by.values) missed[other][table].remove(key);
      replaced[table].remove(key);
    }
  }

  /** Lists the written rows, except those that the transaction inserted and deleted again. */
  #listChanges(locked: readonly RowId[]): RowId[] {
    return locked.filter(([table, key]) => {
      const { written, row } = this.#getLock(table, key);
      return written && (row !== null || this.#db[table][key] !== null);
    });
  }

  #beginRead(table: string, key: any): void {
    this.begin();
    if (this.#config.isSerializable && !this.#holdsLock(table, key)) this.#db.read[this.#client.id()][table].add(key);
  }

  /** Returns the transaction's own write, or else the row in its snapshot, or else the committed row. */
  #getVisible(table: string, key: any): unknown {
    if (this.#holdsLock(table, key)) return this.#getLock(table, key).row;
    const isOld = this.#isClient() && this.isOverwritten(table, key);
    return isOld ? this.#db.overwritten[this.#client.id()][table][key].row : this.#db[table][key];
  }

  #lock(table: string, key: any, row: unknown, written: boolean): void {
    if (this.isMarked("aborted")) return;
    this.#requireUnlocked(table, key);
    this.begin();
    this.#db.locks[table][key] = { by: this.#client.id(), row, written };
  }

  #requireUnlocked(table: string, key: any): void {
    if (this.#isLockedByOther(table, key))
      throw new StepError(`another transaction has locked this row of ${table}. Guard the step with canLock("${table}", key).`);
  }

  #getLock(table: string, key: any): any {
    return this.#db.locks[this.#checkTable(table)][key];
  }

  #holdsLock(table: string, key: any): boolean {
    const lock = this.#getLock(table, key);
    return lock !== null && this.#client.is(lock.by);
  }

  #isLockedByOther(table: string, key: any): boolean {
    const lock = this.#getLock(table, key);
    return lock !== null && !this.#client.is(lock.by);
  }

  #isClient(): boolean {
    return this.#config.by.values.some((id) => this.#client.is(id));
  }

  #graph(): SerializationGraph {
    return new SerializationGraph(this.#config, this.#db);
  }

  #checkTable(table: string): string {
    const { tables } = this.#config;
    if (Object.hasOwn(tables, table)) return table;
    throw new StepError(`unknown table "${String(table)}"; ${suggestion(String(table), Object.keys(tables), "tables")}`);
  }
}

/** Opens the transaction of a client on behalf of the database itself. */
export const openTransaction = (config: DatabaseConfig, db: Untyped, id: unknown): Transaction =>
  new Transaction(config, db, { is: (owner) => owner === id, id: () => id });
