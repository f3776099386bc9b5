// Decides whether a commit would close a cycle in the serialization graph of a database.
//
// The graph grows without limit, so the state holds a summary. An open transaction precedes a committed one only by reading a
// row that has been overwritten since its snapshot. For each such row, `successors` describes the transactions that overwrote
// it, together with all that must follow them:
// - `accessed`: the rows that they read or wrote. A transaction that writes one of these follows them.
// - `written`: the rows that they wrote. A transaction that reads the latest version of one of these follows them.
// - `visibleTo`: the same for a transaction whose snapshot has an older version: whether they wrote the row before it began.

import { INTERNAL } from "../process-metadata.ts";
import type { Untyped } from "../processes/process-context.ts";
import { clearRows, type DatabaseConfig, type RowId } from "./database-state.ts";

export class SerializationGraph {
  readonly #config: DatabaseConfig;
  readonly #db: Untyped;

  constructor(config: DatabaseConfig, db: Untyped) {
    this.#config = config;
    this.#db = db;
  }

  closesCycle(client: any, writes: readonly RowId[]): boolean {
    return this.#listSuccessors(client, this.#listReads(client)).some((group) => this.#follows(client, writes, group));
  }

  /** Adds a transaction that commits. Call it before the snapshots of the others are updated. */
  add(client: any, writes: readonly RowId[]): void {
    const others = [...this.#db.active].filter((other) => other !== client);
    const reads = this.#listReads(client);
    const own = this.#listSuccessors(client, reads);
    const existing = others.flatMap((other) => this.#listSuccessors(other, this.#config.rows));
    const joined = [
      ...existing.filter((group) => this.#follows(client, writes, group)),
      ...others.flatMap((other) => writes.map(([table, key]) => this.#db[INTERNAL].successors[other][table][key])),
    ];
    for (const other of others) {
      for (const [table, key] of writes.filter((row) => !this.#isOverwritten(other, row))) {
        for (const group of [...own, ...existing]) if (group.written[table].has(key)) group.visibleTo[other][table].add(key);
      }
    }
    for (const group of joined) {
      for (const [table, key] of [...reads, ...writes]) group.accessed[table].add(key);
      for (const [table, key] of writes) group.written[table].add(key);
      for (const later of own) {
        this.#addAll(group.accessed, later.accessed);
        this.#addAll(group.written, later.written);
        for (const other of others) this.#addAll(group.visibleTo[other], later.visibleTo[other]);
      }
    }
  }

  /** Drops what was kept for a transaction that ends. Call it before its snapshot is dropped. */
  forget(client: any): void {
    const config = this.#config;
    for (const owner of config.by.values) {
      for (const group of this.#listSuccessors(owner, config.rows)) {
        const rowSets =
          owner === client
            ? [group.accessed, group.written, ...config.by.values.map((other) => group.visibleTo[other])]
            : [group.visibleTo[client]];
        for (const rowSet of rowSets) clearRows(config, rowSet);
      }
    }
  }

  #follows(client: any, writes: readonly RowId[], group: Untyped): boolean {
    const readsFromGroup = ([table, key]: RowId): boolean =>
      (this.#isOverwritten(client, [table, key]) ? group.visibleTo[client] : group.written)[table].has(key);
    return writes.some(([table, key]) => group.accessed[table].has(key)) || this.#listReads(client).some(readsFromGroup);
  }

  #isOverwritten(client: any, [table, key]: RowId): boolean {
    return this.#db.overwritten[client][table][key] !== null;
  }

  #listReads(client: any): RowId[] {
    return this.#config.rows.filter(([table, key]) => this.#db.read[client][table].has(key));
  }

  #listSuccessors(client: any, rows: readonly RowId[]): Untyped[] {
    return rows
      .filter((row) => this.#isOverwritten(client, row))
      .map(([table, key]) => this.#db[INTERNAL].successors[client][table][key]);
  }

  #addAll(target: Untyped, source: Untyped): void {
    for (const [table, key] of this.#config.rows) if (source[table].has(key)) target[table].add(key);
  }
}
