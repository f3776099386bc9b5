// The variable of a database: its committed rows, its locks, and what it remembers about open transactions.

import { INTERNAL } from "../process-metadata.ts";
import type { Untyped } from "../processes/process-context.ts";
import { markReadByField } from "../read-by-field.ts";
import { boolean, type Domain, includesNull, optional } from "../types/domain.ts";
import { addMapMethods } from "../types/map-methods.ts";
import { isStoredAsArray } from "../types/map-type.ts";
import { type MapOf, mapOf, record, setOf } from "../types/state.ts";
import type { AnyType, Fields } from "../types/type.ts";
import { ContentSet, getSetName } from "../types/value-set.ts";

export type Tables = Record<string, MapOf<any, any, any, any, any>>;
export type RowId = readonly [table: string, key: any];

/** The options of a database, and what follows from them. */
export interface DatabaseConfig {
  readonly by: Domain<any>;
  readonly tables: Tables;
  readonly rows: readonly RowId[];
  readonly readsUncommitted: boolean;
  readonly hasSnapshots: boolean;
  readonly isSerializable: boolean;
  /** Whether some row can be null, which means that it does not exist. */
  readonly hasOptionalRows: boolean;
  /** Whether the database can abort a transaction of its own accord. */
  readonly canAbort: boolean;
  /** Whether a waiting statement can miss a row that is deleted and inserted again. */
  readonly canMissRows: boolean;
}

export const isOptionalTable = ({ values: row }: Tables[string]): boolean => includesNull(row);

export const configureDatabase = (by: Domain<any>, tables: Tables, isolation: string): DatabaseConfig => {
  const rows = Object.entries(tables).flatMap(([table, { keys }]) => keys.values.map((key) => [table, key] as const));
  const isSerializable = isolation === "serializable";
  const hasSnapshots = isSerializable || isolation === "snapshotIsolation";
  const hasOptionalRows = Object.values(tables).some(isOptionalTable);
  return {
    by,
    tables,
    rows,
    readsUncommitted: isolation === "readUncommitted",
    hasSnapshots,
    isSerializable,
    hasOptionalRows,
    canAbort: rows.length > 1 || hasOptionalRows || isSerializable,
    canMissRows: hasOptionalRows && !hasSnapshots,
  };
};

/** Declares the fields that are not tables. All of them start empty. */
export const declareBookkeeping = (config: DatabaseConfig): Fields => {
  const { by, tables, hasSnapshots, isSerializable, canAbort, canMissRows } = config;
  const perTable = (create: (table: Tables[string]) => AnyType) =>
    record(Object.fromEntries(Object.entries(tables).map(([name, table]) => [name, create(table)])));
  const perRow = (create: (row: any) => AnyType) => perTable(({ keys, values }) => mapOf(keys, create(values)));
  const RowSet = perTable(({ keys }) => setOf(keys));
  const Successors = record({ accessed: RowSet, written: RowSet, visibleTo: mapOf(by, RowSet) });

  const internal: Fields = {
    /** Transactions that have lost their locks. Their statements do nothing, and their commit fails. */
    aborted: setOf(by),
    /** Transactions that did something for which some databases abort them, and others do not. */
    atRisk: setOf(by),
    /** Transactions whose commit fails if any database would fail it. */
    victims: setOf(by),
    // `replaced` has the rows that were deleted and inserted again, and `missed` those that a statement has waited for.
    ...(canMissRows && { replaced: RowSet, missed: mapOf(by, RowSet) }),
    // See serialization-graph.ts.
    ...(isSerializable && {
      successors: mapOf(
        by,
        perRow(() => Successors),
      ),
    }),
  };
  return {
    locks: perRow((row) => markReadByField(optional(record({ by, row, written: boolean })))),
    // A snapshot is kept as its difference from the committed rows: the old value of each row that was written since.
    ...(hasSnapshots && {
      active: setOf(by),
      overwritten: mapOf(
        by,
        perRow((row) => markReadByField(optional(record({ row })))),
      ),
    }),
    ...(isSerializable && { read: mapOf(by, RowSet) }),
    ...(canAbort && { [INTERNAL]: record(internal) }),
  };
};

/** Empties a set of rows, which is stored as a set of keys for each table. */
export const clearRows = ({ tables }: DatabaseConfig, rowSet: Untyped): void => {
  for (const table of Object.keys(tables)) rowSet[table].clear();
};

const copyMap = (type: any, map: any): object => {
  const copy: any = isStoredAsArray(type) ? [] : {};
  for (const key of Object.keys(map)) copy[key] = copyRow(type.values, map[key]);
  return type.values.kind === "optional" ? addMapMethods(type, copy) : copy;
};

/** Returns a copy that shares nothing with the state, so that editing it cannot write a row. */
export const copyRow = (type: Untyped, row: any): any => {
  if (typeof row !== "object" || row === null) return row;
  const copyFields = (fields: Untyped) =>
    Object.fromEntries(Object.entries<Untyped>(fields).map(([name, field]) => [name, copyRow(field, row[name])]));
  switch (type.kind) {
    case "optional":
    case "union":
      return type.of === undefined ? row : copyRow(type.of, row);
    case "list":
      return Array.from(row, (item) => copyRow(type.of, item));
    case "set":
      return new ContentSet(getSetName(type as { title: string }), row);
    case "tuple":
      return Array.from(row, (item, i) => copyRow(type.items[i], item));
    case "record":
      return copyFields(type.fields);
    case "map":
      return copyMap(type, row);
    case "variants":
      return { type: row.type, ...copyFields(type.shapes[row.type]) };
    default:
      return row;
  }
};
