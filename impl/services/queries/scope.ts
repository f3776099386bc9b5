// Which table a column of a query belongs to.
import { getNameParts, type NodeOf } from "./syntax.ts";
import type { Table } from "./table.ts";

/** A table of the query. One that is named twice is referred to twice. */
export interface TableReference {
  /** Its own name within the query. */
  readonly name: string;
  /** What columns are qualified with. */
  readonly alias: string;
  readonly table: Table;
}

export interface Column {
  readonly reference: TableReference;
  readonly name: string;
}

/** Finds a column, or nothing where it is not certain which one is meant. */
export type ColumnResolver = (column: NodeOf<"ColumnRef">) => Column | undefined;

export const createColumnResolver =
  (references: readonly TableReference[]): ColumnResolver =>
  (column) => {
    const names = getNameParts(column);
    const name = names.at(-1) ?? "";
    if (names.length > 2) return undefined;
    const found = references.filter(
      ({ alias, table }) =>
        (names.length === 1 || alias === names[0]) && table.columns.includes(name),
    );
    return found.length === 1 ? { reference: found[0], name } : undefined;
  };
