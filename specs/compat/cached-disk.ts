// A disk with cells and a log, both written through a cache. Records reach the disk in any order. A torn record has a wrong
// checksum and counts as missing, and the log is read up to the first missing record. A crash tears at most one cell.
import { type Domain, mapOf, optional, type Read, range, record, setOf, type Write } from "../language/index.ts";

/** Provides the variables `cell` and `stable`. The spec must declare a list `log` of at most `records` records. */
export const cachedDisk = (Cell: Domain<number>, Value: Domain<number>, records: number) => {
  const Position = range(0, records - 1);
  const variables = {
    /** Null means that a crash has torn the cell. */
    cell: mapOf(Cell, record({ disk: optional(Value), cache: optional(Value) })),
    /** The records of the log that are on disk. */
    stable: setOf(Position),
  };
  type State = Read<typeof variables> & { readonly log: readonly unknown[] };
  type Draft = Write<typeof variables> & { log: unknown[] };
  type At = { readonly position: number };

  const isDirty = (s: State, cell: number) => s.cell[cell].disk !== s.cell[cell].cache;

  return {
    ...variables,
    init: { cell: { disk: 0, cache: 0 }, log: [], stable: [] },

    isDirty,
    isClean: (s: State) => Cell.every((c) => !isDirty(s, c)),
    /** Whether the first `count` records are all on disk. */
    isStable: (s: State, count: number) => Position.every((position) => position >= count || s.stable.has(position)),

    writeRecord: {
      params: { position: Position },
      guard: (s: State, { position }: At) => position < s.log.length && !s.stable.has(position),
      effect: (s: Draft, { position }: At) => s.stable.add(position),
    },

    writeCell: {
      params: { c: Cell },
      guard: { changed: (s: State, { c }: { c: number }) => isDirty(s, c) },
      effect: (s: Draft, { c }: { c: number }) => {
        s.cell[c].disk = s.cell[c].cache;
      },
    },

    clearLog: (s: Draft) => {
      s.log = [];
      s.stable.clear();
    },

    /** A power failure loses the cache, and truncates the log at the first missing record. */
    losePower: (s: Draft, torn: number | null) => {
      if (torn !== null) s.cell[torn].disk = null;
      for (const c of Cell) s.cell[c].cache = s.cell[c].disk;
      const hole = s.log.findIndex((_, position) => !s.stable.has(position));
      if (hole >= 0) s.log = s.log.slice(0, hole);
      s.stable.assign(Position.filter((position) => position < s.log.length));
    },
  };
};
