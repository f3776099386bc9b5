/**
 * A write-ahead log whose recovery erases the records behind a gap.
 *
 * Records reach the disk in any order, so a crash can leave a gap in the log. Recovery reads up to the gap, and new records are
 * then written from there on. The records behind the gap are still on disk. If they stay, new records fill the gap, and the
 * next recovery reads on into the old ones, which may commit half of a transaction. So recovery erases them first.
 *
 * In write-ahead-log.ts, that is part of the crash. Here it is a step of its own, which another crash can interrupt.
 *
 * Source:     As for write-ahead-log.ts. The step that erases records was written for this catalogue.
 * Simplified: All records have the same size, and a record does not show which one came before it.
 */
import { mapOf, optional, spec } from "../../language/index.ts";
import { initOf, variantOf } from "../../variant.ts";
import { entryOf, plainWriteAheadLog, positionOf, type WriteAheadLog } from "./write-ahead-log.ts";

export const logWithGaps = (constants: WriteAheadLog) => {
  const plain = plainWriteAheadLog(constants);
  const { writeRecord, undo, crash } = plain.actions;
  const Position = positionOf(constants);

  const withGaps = spec({
    name: "write-ahead-log",

    state: {
      ...plain.state,
      /** The records that a crash left on disk behind a gap. They are not part of the log. */
      leftover: mapOf(Position, optional(entryOf(constants))),
    },

    init: { ...initOf(plain), leftover: null },

    actions: {
      ...plain.actions,

      writeRecord: {
        ...writeRecord,
        params: { position: Position },
        effect: (s, args) => {
          writeRecord.effect(s, args);
          s.leftover[args.position] = null;
        },
      },

      /** Recovery durably erases a record that lies behind a gap. */
      eraseRecord: {
        params: { position: Position },
        guard: (s, { position }) => s.phase === "undoing" && s.leftover[position] !== null,
        effect: (s, { position }) => {
          s.leftover[position] = null;
        },
      },

      undo: {
        ...undo,
        guard: (s) => s.phase === "undoing" && Position.every((position) => s.leftover[position] === null),
      },

      /** The log is whatever the disk holds up to the first gap. The crash itself removes no record from the disk. */
      crash: {
        ...crash,
        params: { torn: optional(plain.state.cell.keys) },
        effect: (s, args) => {
          const disk = Position.values.map((position) => (s.stable.has(position) ? s.log[position] : s.leftover[position]));
          const gap = disk.includes(null) ? disk.indexOf(null) : disk.length;
          for (const position of Position) s.leftover[position] = position > gap ? disk[position] : null;
          s.log = disk.slice(0, gap).filter((entry) => entry !== null);
          s.stable.assign(s.log.keys());
          crash.effect(s, args);
        },
      },
    },

    terminal: plain.terminal!,
  });

  return variantOf(plain, withGaps);
};
