/**
 * Undo and redo logging. Each update is logged with its old and its new value, so recovery can undo
 * the transactions that did not commit, and redo those that did. Calls must not overlap.
 *
 * Source: Saltzer and Kaashoek, "Principles of Computer System Design", 2009, section 9.3.
 * Spec:   specs/storage/write-ahead-log/log-truncation.ts
 */
import type { Protocol } from "../../runtime/core.ts";
import type { Log } from "../../runtime/wal/log.ts";
import type { CellCache } from "./cell-cache.ts";
import type { CellFile, CellLayout } from "./cell-file.ts";

export interface UpdateRecord {
  readonly type: "Update";
  readonly transaction: number;
  readonly cell: number;
  readonly old: string;
  readonly value: string;
}

/** All cells are on disk, so recovery ignores the records before this one. */
export interface CheckpointRecord {
  readonly type: "Checkpoint";
  readonly layout: CellLayout;
  /** The digest of the cells (cell-file.ts). Release 0.5.0 omits and ignores it. */
  readonly digest?: number;
}

export type CellRecord =
  | UpdateRecord
  | { readonly type: "Commit"; readonly transaction: number }
  | CheckpointRecord;

export interface CellProtocol extends Protocol {
  readonly record: CellRecord;
}

/** The cells do not have the digest that the log expects. */
export interface DigestMismatch {
  /** The damaged cells that the log cannot repair. They may or may not be the only cause. */
  readonly lostCells: readonly number[];
}

/** The approximate size of an update's records without its two values. */
const RECORD_OVERHEAD_BYTES = 100;

export class RecoveryManager {
  readonly #log: Log<CellProtocol>;
  readonly #file: CellFile;
  readonly #cache: CellCache;
  readonly #layout: CellLayout;
  #transaction = 0;
  /** The updates of the running transaction. */
  #updates: UpdateRecord[] = [];
  #logBytes = 0;
  /** The digest of the committed values. A store of 0.5.0 has none while a cell is unreadable. */
  #digest: number | undefined;

  constructor(log: Log<CellProtocol>, file: CellFile, cache: CellCache, layout: CellLayout) {
    this.#log = log;
    this.#file = file;
    this.#cache = cache;
    this.#layout = layout;
  }

  /** The approximate size of the log since the last checkpoint. */
  get logBytes(): number {
    return this.#logBytes;
  }

  begin(): void {
    // No other transaction in the log has the number of this one's first record.
    this.#transaction = this.#log.lsn + 1;
    this.#updates = [];
  }

  update(cell: number, old: string, value: string): void {
    const record: UpdateRecord = {
      type: "Update",
      transaction: this.#transaction,
      cell,
      old,
      value,
    };
    this.#log.append([record]);
    this.#cache.set(cell, value);
    this.#updates.push(record);
    this.#logBytes += estimateBytes(record);
  }

  /** Resolves once the commit may be acknowledged. */
  async commit(): Promise<void> {
    if (this.#updates.length === 0) return;
    this.#log.append([{ type: "Commit", transaction: this.#transaction }]);
    await this.#log.sync();
    this.#addToDigest(this.#updates);
  }

  /** An abort needs no record, because recovery undoes every transaction without a commit. */
  abort(): void {
    this.undo(this.#updates);
  }

  /** Empties the log in one durable step, by a checkpoint record. No transaction may be running. */
  async truncate(): Promise<void> {
    if (this.#logBytes === 0) return;
    await this.#cache.flush();
    const lsn = this.#log.append([
      {
        type: "Checkpoint",
        layout: this.#layout,
        ...(this.#digest !== undefined && { digest: this.#digest }),
      },
    ]);
    await this.#log.sync();
    this.#logBytes = 0;
    await this.#log.discard(lsn - 1, lsn);
  }

  /**
   * Recovery only copies values from the log, so after another crash it can simply start again.
   * `records` are those after the checkpoint. It changes only the cache, and not the disk.
   */
  async recover(
    checkpoint: CheckpointRecord,
    records: readonly CellRecord[],
  ): Promise<DigestMismatch | undefined> {
    const commits = records.filter((record) => record.type === "Commit");
    const committed = new Set(commits.map(({ transaction }) => transaction));
    const updates = records.filter((record) => record.type === "Update");
    // A cell's first update has its value at the checkpoint. Any other cell must be unchanged.
    const oldValues = new Map(updates.toReversed().map(({ cell, old }) => [cell, old]));
    const digest = await this.#file.readDigest(oldValues);
    // The log's digest stays in force, so that a later checkpoint does not approve wrong cells.
    this.#digest = checkpoint.digest ?? digest;
    const isMatching = digest === this.#digest;

    const committedUpdates = updates.filter(({ transaction }) => committed.has(transaction));
    this.undo(updates.filter(({ transaction }) => !committed.has(transaction)));
    this.redo(committedUpdates);
    this.#addToDigest(committedUpdates);
    this.#logBytes = updates.reduce((sum, record) => sum + estimateBytes(record), 0);
    if (isMatching) return undefined;
    const damaged = await this.#file.listDamagedCells();
    return { lostCells: damaged.filter((cell) => !oldValues.has(cell)) };
  }

  undo(updates: readonly UpdateRecord[]): void {
    for (const { cell, old } of updates.toReversed()) this.#cache.set(cell, old);
  }

  redo(updates: readonly UpdateRecord[]): void {
    for (const { cell, value } of updates) this.#cache.set(cell, value);
  }

  #addToDigest(updates: readonly UpdateRecord[]): void {
    if (this.#digest === undefined) return;
    for (const { cell, old, value } of updates)
      this.#digest = this.#file.updateDigest(this.#digest, cell, old, value);
  }
}

const estimateBytes = ({ old, value }: UpdateRecord): number =>
  RECORD_OVERHEAD_BYTES + Buffer.byteLength(old) + Buffer.byteLength(value);
