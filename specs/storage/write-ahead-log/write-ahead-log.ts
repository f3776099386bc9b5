/**
 * Write-ahead log: a transaction changes several cells on disk, either all of them or none, although the machine may crash at
 * any time.
 *
 * Cells are changed in a cache. They reach the disk in any order, some before their transaction commits and some long after.
 * So each change is first recorded in a log, and a cell may be written to disk only after its record. A transaction is
 * committed when its commit record and all records before it are on disk. After a crash, recovery uses the log to undo
 * transactions that did not commit and to redo those that did. log-truncation.ts adds truncation and aborts.
 *
 * A crash can leave records on disk behind a gap in the log, and recovery must erase them. Here that is part of the step
 * `crash`. log-gaps.ts makes it a step of recovery, and is the form to implement.
 *
 * Source:     Saltzer and Kaashoek, "Principles of Computer System Design", 2009, section 9.3, for the log and for recovery,
 *             which undoes losers backwards and then redoes winners forwards; Mohan et al., "ARIES", ACM TODS 17(1), 1992,
 *             section 1.1, for the write-ahead rule.
 * Simplified: Transactions run one at a time, as if under locks, and each writes its number to every cell. So all cells are
 *             equal if atomicity holds, and their value identifies the last transaction. Numbers are not reused. Records
 *             reach the disk in any order. A torn record has a wrong checksum and counts as missing. At most one cell is torn.
 */
import type { GuardState } from "../../language/index.ts";
import { ghost, listOf, mapOf, oneOf, optional, range, record, setOf, spec, variants } from "../../language/index.ts";

export interface WriteAheadLog {
  readonly cells: number;
  readonly transactions: number;
  /** A crash may tear the cell that is being written. */
  readonly tears?: boolean;
  /** How often a transaction may update each cell (default: 1). */
  readonly updates?: number;
}

/** A record of the log. */
export const entryOf = ({ cells, transactions }: WriteAheadLog) =>
  variants({
    Update: { by: range(1, transactions), cell: range(1, cells), old: optional(range(0, transactions)) },
    Commit: { by: range(1, transactions) },
  });

/** A position in the log, which has room for all records of every transaction. */
export const positionOf = ({ cells, transactions, updates = 1 }: WriteAheadLog) =>
  range(0, transactions * (cells * updates + 1) - 1);

export const plainWriteAheadLog = (constants: WriteAheadLog) => {
  const { cells, transactions, tears = false, updates = 1 } = constants;
  const Cell = range(1, cells);
  const Transaction = range(1, transactions);
  /** A cell holds the number of the transaction that wrote it. It starts at 0. */
  const Value = range(0, transactions);
  const Entry = entryOf(constants);
  const Position = positionOf(constants);
  const records = Position.size;

  const state = {
    /** Null means that a crash has torn the cell. */
    cell: mapOf(Cell, record({ disk: optional(Value), cache: optional(Value) })),
    log: listOf(Entry, { atMost: records }),
    /** The records of the log that are on disk. */
    stable: setOf(Position),
    /** The number of the latest transaction, and the current phase of that transaction or of recovery. */
    transaction: Value,
    phase: oneOf("idle", "running", "committing", "undoing", "redoing"),
    /** The number of records that recovery still has to process in this pass. */
    left: range(0, records),
    /** The latest transaction whose commit was acknowledged, and the transactions whose client requested a commit. */
    history: ghost({ acknowledged: Value, wanted: setOf(Transaction) }),
  };
  type State = GuardState<typeof state>;

  const commits = (s: State, by: number) => s.log.some((entry) => entry.type === "Commit" && entry.by === by);
  const countUpdates = (s: State, cell: number) =>
    s.log.filter((entry) => entry.type === "Update" && entry.by === s.transaction && entry.cell === cell).length;
  const isDirty = (s: State, cell: number) => s.cell[cell].disk !== s.cell[cell].cache;
  /** The log is read up to the first record that is not on disk. */
  const readable = (s: State) => Position.values.find((position) => !s.stable.has(position)) ?? records;
  /** The write-ahead rule: the log is on disk up to the latest change of this cell. */
  const isRecorded = (s: State, cell: number) =>
    s.log.findLastIndex((e) => e.type === "Update" && e.cell === cell) < readable(s);
  const describeRecords = (s: State) =>
    s.log.map((e) => (e.type === "Update" ? `cell${e.cell}:${e.old}→${e.by}` : `commit(${e.by})`));

  return spec({
    name: "write-ahead-log",

    state,

    init: {
      cell: { disk: 0, cache: 0 },
      log: [],
      stable: [],
      transaction: 0,
      phase: "idle",
      left: 0,
      history: { acknowledged: 0, wanted: [] },
    },

    actions: {
      // A transaction changes the cells, one by one.

      begin: {
        guard: (s) => s.phase === "idle" && s.transaction < transactions,
        withoutBound: (s) => s.phase === "idle",
        effect: (s) => {
          s.transaction += 1;
          s.phase = "running";
        },
      },

      update: {
        params: { c: Cell },
        guard: (s, { c }) => s.phase === "running" && countUpdates(s, c) < updates,
        effect: (s, { c }) => {
          s.log.push({ type: "Update", by: s.transaction, cell: c, old: s.cell[c].cache });
          s.cell[c].cache = s.transaction;
        },
      },

      commit: {
        guard: (s) => s.phase === "running" && Cell.every((c) => countUpdates(s, c) > 0),
        effect: (s) => {
          s.log.push({ type: "Commit", by: s.transaction });
          s.phase = "committing";
          s.history.wanted.add(s.transaction);
        },
      },

      /** The commit is acknowledged to the client once the commit record and all records before it are on disk. */
      acknowledge: {
        guard: { committing: (s) => s.phase === "committing", logged: (s) => readable(s) === s.log.length },
        effect: (s) => {
          s.phase = "idle";
          s.history.acknowledged = s.transaction;
        },
      },

      // Records and cells reach the disk.

      writeRecord: {
        params: { position: Position },
        guard: (s, { position }) => position < s.log.length && !s.stable.has(position),
        effect: (s, { position }) => s.stable.add(position),
      },

      writeCell: {
        params: { c: Cell },
        guard: { changed: (s, { c }) => isDirty(s, c), recorded: (s, { c }) => isRecorded(s, c) },
        effect: (s, { c }) => {
          s.cell[c].disk = s.cell[c].cache;
        },
      },

      // Recovery undoes transactions that did not commit, reading the log backwards. Then it redoes the others, forwards.

      undo: {
        guard: (s) => s.phase === "undoing",
        effect: (s) => {
          if (s.left === 0) {
            s.phase = "redoing";
            s.left = s.log.length;
            return;
          }
          s.left -= 1;
          const entry = s.log[s.left];
          if (entry.type === "Update" && !commits(s, entry.by)) s.cell[entry.cell].cache = entry.old;
        },
      },

      redo: {
        guard: (s) => s.phase === "redoing",
        effect: (s) => {
          if (s.left === 0) {
            s.phase = "idle";
            return;
          }
          const entry = s.log[s.log.length - s.left];
          if (entry.type === "Update" && commits(s, entry.by)) s.cell[entry.cell].cache = entry.by;
          s.left -= 1;
        },
      },

      // The environment.

      /** The cache is lost, and a cell being written may be torn. Unless `gaps` is set, the records behind a gap are erased. */
      crash: {
        role: "fault",
        environment: true,
        params: { torn: optional(Cell) },
        guard: { beingWritten: (s, { torn }) => torn === null || (tears && isDirty(s, torn) && isRecorded(s, torn)) },
        effect: (s, { torn }) => {
          if (torn !== null) s.cell[torn].disk = null;
          for (const c of Cell) s.cell[c].cache = s.cell[c].disk;
          s.log = s.log.slice(0, readable(s));
          s.stable.assign(s.log.keys());
          s.phase = "undoing";
          s.left = s.log.length;
        },
      },
    },

    derived: {
      /** The log in short form: the records that are on disk, and those that are only in memory. */
      logOnDisk: (s) => describeRecords(s).filter((_, position) => s.stable.has(position)),
      logInMemory: (s) => describeRecords(s).filter((_, position) => !s.stable.has(position)),
    },

    invariants: {
      /** Atomicity: between transactions, all cells hold the value of the same transaction. */
      atomic: (s) => s.phase !== "idle" || Cell.every((c) => s.cell[c].cache !== null && s.cell[c].cache === s.cell[1].cache),

      /** Durability: a transaction whose commit was acknowledged is never lost. */
      durable: (s) => s.phase !== "idle" || Cell.every((c) => (s.cell[c].cache ?? 0) >= s.history.acknowledged),

      /** An aborted or interrupted transaction has no lasting effect. */
      onlyCommitted: (s) =>
        s.phase !== "idle" ||
        Cell.every((c) => s.cell[c].cache === null || s.cell[c].cache === 0 || s.history.wanted.has(s.cell[c].cache)),
    },

    witnesses: {
      /** A cell is on disk before its transaction commits. */
      writtenEarly: (s) => s.phase === "running" && Cell.some((c) => s.cell[c].disk === s.transaction),

      /** Recovery ends, and keeps a transaction whose commit was on disk but not acknowledged yet. */
      recovered: (s) => s.phase === "idle" && Cell.every((c) => (s.cell[c].cache ?? 0) > s.history.acknowledged),

      /** A commit is acknowledged before any of the transaction's cells is on disk. */
      writtenLate: (s) => s.phase === "idle" && Cell.every((c) => (s.cell[c].disk ?? 0) < s.history.acknowledged),
    },

    terminal: (s) => s.phase === "idle" && s.transaction === transactions,
  });
};
