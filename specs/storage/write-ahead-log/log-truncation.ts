/**
 * A write-ahead log that stays in use: it is truncated, transactions abort, and recovery itself is interrupted.
 *
 * The protocol is that of write-ahead-log.ts. The log can be truncated when all cells are on disk, since recovery then has nothing
 * to do. An abort restores the cells in the cache and writes no record: recovery undoes any uncommitted transaction. Recovery
 * only assigns values from the log, so after another crash it can start again from the beginning.
 *
 * Source:     Saltzer and Kaashoek, "Principles of Computer System Design", 2009, section 9.3.
 * Simplified: The whole log is truncated in one step, between transactions, so no checkpoint has to list active transactions.
 */
import { boolean, type GuardState, ghost, optional, spec } from "../../language/index.ts";
import { initOf, variantOf } from "../../variant.ts";
import { logWithGaps } from "./log-gaps.ts";
import { plainWriteAheadLog, type WriteAheadLog } from "./write-ahead-log.ts";

export interface LogInUse extends WriteAheadLog {
  /** Records behind a gap stay on disk until recovery erases them, as in log-gaps.ts. */
  readonly gaps?: boolean;
}

export const writeAheadLog = (constants: LogInUse) => {
  // The log with gaps has one more variable and one more action, which pass through this variant unchanged.
  const plain = (constants.gaps ? logWithGaps(constants) : plainWriteAheadLog(constants)) as ReturnType<
    typeof plainWriteAheadLog
  >;
  const { writeRecord, writeCell, undo, redo, crash, ...transaction } = plain.actions;
  const Cell = plain.state.cell.keys;

  const history = ghost({
    ...plain.state.history.fields,
    /** The machine has crashed during the current recovery. */
    interrupted: boolean,
  });

  const isClean = (s: GuardState<typeof plain.state>) => Cell.every((c) => s.cell[c].disk === s.cell[c].cache);

  const inUse = spec({
    name: "write-ahead-log",

    state: { ...plain.state, history },

    init: { ...initOf(plain), history: { ...initOf(plain).history, interrupted: false } },

    actions: {
      ...transaction,

      abort: {
        guard: (s) => s.phase === "running",
        effect: (s) => {
          for (const e of s.log.toReversed()) if (e.type === "Update" && e.by === s.transaction) s.cell[e.cell].cache = e.old;
          s.phase = "idle";
        },
      },

      // The disk.

      writeRecord,
      writeCell,

      truncate: {
        guard: { idle: (s) => s.phase === "idle" && s.log.length > 0, clean: isClean },
        effect: (s) => {
          s.log = [];
          s.stable.clear();
        },
      },

      // Recovery and crashes are as in write-ahead-log.ts. The history also records whether a crash interrupted recovery.

      undo,

      redo: {
        ...redo,
        effect: (s, args) => {
          redo.effect(s, args);
          if (s.phase === "idle") s.history.interrupted = false;
        },
      },

      crash: {
        ...crash,
        params: { torn: optional(Cell) },
        effect: (s, args) => {
          s.history.interrupted = s.phase === "undoing" || s.phase === "redoing";
          crash.effect(s, args);
        },
      },
    },

    witnesses: {
      /** A second recovery, after a crash during the first, changes a cell. */
      recoversAgain: (s) => s.history.interrupted && s.phase === "redoing" && s.left === 0 && !isClean(s),
    },

    terminal: plain.terminal!,
  });

  return variantOf(plain, inUse);
};
