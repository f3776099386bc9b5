// Instances of a write-ahead log with one and two transactions, and mutants that violate atomicity or durability.
import { instancesOf, mutant } from "../../language/index.ts";
import { writeAheadLog } from "./log-truncation.ts";

export { writeAheadLog };

const instance = instancesOf(import.meta.url);

export const one = instance(
  writeAheadLog,
  { cells: 2, transactions: 1, tears: true },
  { expect: { states: 1_278, generated: 4_255, depth: 26 } },
);
export const two = instance(
  writeAheadLog,
  { cells: 2, transactions: 2 },
  { expect: { states: 27_979, generated: 80_208, depth: 41 } },
);
export const twoTorn = instance(
  writeAheadLog,
  { cells: 2, transactions: 2, tears: true },
  { default: false, expect: { states: 52_417, generated: 204_616, depth: 44 } },
);

/** Recovery erases the records behind a gap. It takes a second transaction to fill the gap. */
export const gaps = instance(
  writeAheadLog,
  { cells: 2, transactions: 2, gaps: true },
  { name: "gaps", expect: { states: 29_161, generated: 83_020, depth: 41 } },
);
export const gapsTorn = instance(
  writeAheadLog,
  { cells: 2, transactions: 2, tears: true, gaps: true },
  { name: "gaps-torn", default: false, expect: { states: 54_475, generated: 209_356, depth: 44 } },
);

/** A transaction may update its cell twice, so the order in which recovery undoes the updates matters. */
export const updatedTwice = instance(
  writeAheadLog,
  { cells: 1, transactions: 2, updates: 2, tears: true },
  { name: "updated-twice", expect: { states: 8_087, generated: 24_318, depth: 40 } },
);

const { cell } = one.spec.state;
const Cell = cell.keys;

export const cellFirst = mutant(one, "a cell is written to disk before its record", {
  actions: { writeCell: { guard: { recorded: () => true } } },
  breaks: "atomic",
  after: 6,
  also: ["onlyCommitted"],
});

export const truncatesFirst = mutant(one, "the log is truncated before the cells are on disk", {
  actions: { truncate: { guard: { clean: () => true } } },
  breaks: "durable",
  after: 12,
  also: ["atomic", "onlyCommitted"],
});

export const tellsEarly = mutant(one, "the client is told before the log is on disk", {
  actions: { acknowledge: { guard: { logged: () => true } } },
  breaks: "durable",
  after: 8,
});

export const reordered = mutant(one, "the client is told when the commit record is on disk, but an earlier record is not", {
  actions: { acknowledge: { guard: { logged: (s) => s.stable.has(s.log.length - 1) } } },
  breaks: "durable",
  after: 9,
});

export const skipsHoles = mutant(one, "recovery continues after a missing record", {
  actions: {
    crash: {
      effect: (s) => {
        for (const c of Cell) s.cell[c].cache = s.cell[c].disk;
        s.log = s.log.filter((_, position) => s.stable.has(position));
        s.stable.assign(s.log.keys());
        s.phase = "undoing";
        s.left = s.log.length;
      },
    },
  },
  breaks: "atomic",
  after: 13,
  also: ["recoversAgain"],
});

export const redoesAll = mutant(one, "recovery redoes transactions that did not commit", {
  actions: {
    redo: {
      effect: (s) => {
        if (s.left === 0) {
          s.phase = "idle";
          return;
        }
        const entry = s.log[s.log.length - s.left];
        if (entry.type === "Update") s.cell[entry.cell].cache = entry.by;
        s.left -= 1;
      },
    },
  },
  breaks: "onlyCommitted",
  after: 8,
  also: ["atomic"],
});

export const neverEarly = mutant(one, "no cell is written to disk before its transaction commits", {
  actions: { writeCell: { guard: { changed: (s, { c }) => s.phase !== "running" && s.cell[c].disk !== s.cell[c].cache } } },
  breaks: "writtenEarly",
});

export const neverLate = mutant(one, "all cells are written to disk before the client is told", {
  actions: {
    acknowledge: {
      guard: { logged: (s) => s.stable.size === s.log.length && Cell.every((c) => s.cell[c].disk === s.cell[c].cache) },
    },
  },
  breaks: "writtenLate",
});

export const crashesOnce = mutant(one, "the machine does not crash during recovery", {
  actions: {
    crash: { guard: { beingWritten: (s, { torn }) => torn === null && s.phase !== "undoing" && s.phase !== "redoing" } },
  },
  breaks: "recoversAgain",
});

export const resumes = mutant(one, "after a crash during recovery, it continues where it stopped", {
  actions: {
    crash: {
      effect: (s) => {
        for (const c of Cell) s.cell[c].cache = s.cell[c].disk;
        const hole = s.log.findIndex((_, position) => !s.stable.has(position));
        if (hole >= 0) s.log = s.log.slice(0, hole);
        s.stable.assign(s.log.keys());
        if (s.phase === "undoing" || s.phase === "redoing") return;
        s.phase = "undoing";
        s.left = s.log.length;
      },
    },
  },
  breaks: "atomic",
  after: 10,
  also: ["durable", "onlyCommitted", "recoversAgain"],
});

export const keepsLeftovers = mutant(gaps, "recovery leaves the records behind a gap on disk", {
  actions: { undo: { guard: (s) => s.phase === "undoing" } },
  breaks: "atomic",
  after: 21,
});

export const recoversForever = mutant(one, "recovery starts again whenever it has read the log", {
  actions: {
    redo: {
      effect: (s, args) => {
        if (s.left > 0) return one.spec.actions.redo.effect(s, args);
        s.phase = "undoing";
        s.left = s.log.length;
      },
    },
  },
  breaks: "recovered",
});

export const skipsUndo = mutant(one, "recovery does not undo", {
  actions: {
    undo: {
      effect: (s) => {
        s.phase = "redoing";
        s.left = s.log.length;
      },
    },
  },
  breaks: "atomic",
  after: 7,
  also: ["onlyCommitted"],
});

export const skipsRedo = mutant(one, "recovery does not redo", {
  actions: {
    redo: {
      effect: (s, args) => {
        s.left = 0;
        one.spec.actions.redo.effect(s, args);
      },
    },
  },
  breaks: "durable",
  after: 14,
  also: ["atomic", "recoversAgain"],
});

export const abortKeepsChanges = mutant(one, "an abort leaves its changes in the cache", {
  actions: {
    abort: {
      effect: (s) => {
        s.phase = "idle";
      },
    },
  },
  breaks: "onlyCommitted",
  after: 3,
  also: ["atomic"],
});

export const undoesForwards = mutant(updatedTwice, "recovery undoes the oldest update first", {
  actions: {
    undo: {
      effect: (s, args) => {
        if (s.left === 0) return updatedTwice.spec.actions.undo.effect(s, args);
        const entry = s.log[s.log.length - s.left];
        const isCommitted = s.log.some(({ type, by }) => type === "Commit" && by === entry.by);
        if (entry.type === "Update" && !isCommitted) s.cell[entry.cell].cache = entry.old;
        s.left -= 1;
      },
    },
  },
  breaks: "onlyCommitted",
  after: 12,
});

/** Such a write changes nothing unless a crash tears it. */
export const rewritesCleanCell = mutant(one, "an unchanged cell is written to disk again", {
  actions: {
    crash: { guard: { beingWritten: (s, { torn }) => torn === null || s.stable.size === s.log.length } },
  },
  breaks: "atomic",
  after: 3,
  also: ["durable"],
});
