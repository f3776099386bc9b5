/**
 * A schema migration without downtime: a column is replaced while servers of two releases run side by side.
 *
 * The migration expands and then contracts. It deploys a release that writes both columns, copies the old column to the new
 * one, deploys a release that reads the new column, then one that no longer writes the old column, and finally drops that.
 *
 * It is tempting to start the copy as soon as the deployment has started, but a server of the first release can still write only
 * the old column. It is also tempting to copy in a script that reads a row and then writes it, which overwrites a newer value.
 * So each phase waits for its rollout, and the copy is one statement.
 *
 * Source:     Written for this catalogue, after the pattern that is known as expand and contract.
 * Simplified: The table has one row, and the new column exists from the start. A request is one step, so none is still running
 *             when its server is upgraded. No release is rolled back.
 */
import { boolean, ghost, ids, mapOf, oneOf, optional, program, type Read, range, when } from "../language/index.ts";

export interface SchemaMigration {
  readonly servers: number;
  readonly values: number;
  /** Whether the copy waits until every server writes both columns. */
  readonly awaitsRollout: boolean;
  /** Whether the copy is `SET new = old`. Otherwise a script reads the row and then writes it. */
  readonly atomicCopy: boolean;
  /** Whether the old column is `NOT NULL` at first. */
  readonly notNull?: boolean;
}

const Release = oneOf("oldOnly", "writesBoth", "readsNew", "newOnly");

export const schemaMigration = ({ servers, values, awaitsRollout, atomicCopy, notNull = false }: SchemaMigration) => {
  const Server = ids("server", servers);
  const Value = range(1, values);

  const rollout = { deployed: Release, running: mapOf(Server, Release) };
  const isRolledOut = (s: Read<typeof rollout>) => Server.every((n) => s.running[n] === s.deployed);

  return program({
    name: "schema-migration",

    state: {
      ...rollout,
      /** Null once the column is dropped. */
      oldColumn: optional(Value),
      /** Null until it is first written. */
      newColumn: optional(Value),
      history: ghost({ lastWritten: Value }),
      ...((notNull ? { oldIsRequired: boolean } : {}) as { oldIsRequired: typeof boolean }),
    },
    init: {
      deployed: "oldOnly",
      running: "oldOnly",
      oldColumn: 1,
      newColumn: null,
      history: { lastWritten: 1 },
      ...((notNull ? { oldIsRequired: true } : {}) as { oldIsRequired: boolean }),
    },

    processes: (process) => ({
      migration: process({
        locals: { copied: optional(Value) },
        once: {
          deployWritesBoth: (s) => {
            s.deployed = "writesBoth";
          },
          awaitRollout: { when: awaitsRollout, guard: isRolledOut },
          readOld: {
            when: !atomicCopy,
            effect: (s, me) => {
              me.copied = s.oldColumn;
            },
          },
          copy: (s, me) => {
            s.newColumn = atomicCopy ? s.oldColumn : me.copied;
          },
          deployReadsNew: {
            guard: isRolledOut,
            effect: (s) => {
              s.deployed = "readsNew";
            },
          },
          dropNotNull: {
            when: notNull,
            effect: (s) => {
              s.oldIsRequired = false;
            },
          },
          deployNewOnly: {
            guard: isRolledOut,
            effect: (s) => {
              s.deployed = "newOnly";
            },
          },
          dropOld: {
            guard: isRolledOut,
            effect: (s) => {
              s.oldColumn = null;
            },
          },
        },
      }),

      server: process({
        each: Server,
        loop: {
          write: {
            choose: { value: Value },
            effect: (s, me) => {
              if (s.running[me.id] !== "newOnly") s.oldColumn = me.value;
              if (s.running[me.id] !== "oldOnly") s.newColumn = me.value;
              s.history.lastWritten = me.value;
            },
          },
        },
      }),
    }),

    actions: {
      upgrade: {
        params: { n: Server },
        by: "n",
        guard: (s, { n }) => s.running[n] !== s.deployed,
        effect: (s, { n }) => {
          s.running[n] = s.deployed;
        },
      },
    },

    symmetric: [Server],

    invariants: {
      /** The column that a server reads has the last value that any server wrote. */
      readsLastWrite: (s) =>
        Server.every((n) => {
          const readsOld = s.running[n] === "oldOnly" || s.running[n] === "writesBoth";
          return (readsOld ? s.oldColumn : s.newColumn) === s.history.lastWritten;
        }),

      /** No server writes the old column after it was dropped. */
      noMissingColumn: (s) => s.oldColumn !== null || Server.every((n) => s.running[n] === "newOnly"),

      /** While the old column is `NOT NULL`, no server would leave it out of a new row. */
      insertsSucceed: when(notNull, (s) => !s.oldIsRequired || Server.every((n) => s.running[n] !== "newOnly")),
    },

    witnesses: {
      /** The migration ends, and the old column is gone. */
      migrated: (s) => s.migration.at === "done" && s.oldColumn === null,
    },
  });
};
