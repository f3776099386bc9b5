// A table of a query as its sites store it: one relation, or several if it is divided by columns, which are joined by the key.

import { neededOf, type Query, type Selection } from "./read-query.ts";
import type { Column, Reference } from "./scope.ts";
import { list, quoted } from "./sites.ts";
import { textOf } from "./syntax.ts";
import { type Fragment, fragmentsWith, fragmentsWithRows } from "./table.ts";

export interface Relation {
  readonly name: string;
  readonly reference: Reference;
  /** The columns that are sent. */
  readonly columns: readonly string[];
  readonly selections: readonly Selection[];
  /** Each selected row is in exactly one of them. */
  readonly fragments: readonly Fragment[];
}

/**
 * With `keys`, the query also needs the keys: it groups by them, and selects other columns of the same rows. With `whole`, all
 * columns are sent.
 */
export const relationsOf = (
  query: Query,
  reference: Reference,
  keys: boolean,
  whole = false,
): readonly Relation[] => {
  const { table, name } = reference;
  const isKey = (column: string) => table.key.includes(column);
  const selections = query.selections.filter((selection) => selection.reference === reference);
  const needed = whole ? table.columns : neededOf(query, reference);
  const parts = new Map<string, { fragments: readonly Fragment[]; columns: Set<string> }>();
  const idOf = (fragments: readonly Fragment[]) =>
    fragments.map((fragment) => fragment.name).join();
  const partWith = (fragments: readonly Fragment[]) => {
    const id = idOf(fragments);
    if (!parts.has(id)) parts.set(id, { fragments, columns: new Set() });
    return parts.get(id)!;
  };
  for (const column of needed)
    if (!isKey(column)) partWith(fragmentsWith(table, column)).columns.add(column);
  for (const { columns } of selections)
    for (const column of columns) if (!isKey(column)) partWith(fragmentsWith(table, column));
  if (parts.size === 0) partWith(fragmentsWithRows(table));
  return [...parts].map(([id, { fragments, columns }], i) => {
    const sent = table.columns.filter(
      (column) =>
        columns.has(column) ||
        (isKey(column) && (parts.size > 1 || keys || needed.includes(column))),
    );
    const isHere = (column: string) => isKey(column) || idOf(fragmentsWith(table, column)) === id;
    return {
      name: parts.size === 1 ? name : `${name}/${i + 1}`,
      reference,
      columns: sent.length === 0 ? table.key : sent,
      selections: selections.filter((selection) => selection.columns.every(isHere)),
      fragments,
    };
  });
};

/** Reads columns of the selected rows that a site has. */
export const rowsAt = (
  { reference, fragments, selections, columns }: Relation,
  site: string,
): string => {
  const what = columns.map((column) => `${quoted(reference.alias)}.${quoted(column)}`).join(", ");
  const where = selections.length === 0 ? "" : ` where ${selectionText(selections)}`;
  return `select ${what} from ${sourceAt({ reference, fragments }, site)}${where}`;
};

export const selectionText = (selections: readonly Selection[]): string =>
  selections.map(({ condition }) => `(${textOf(condition)})`).join(" and ") || "true";

/** All rows that a site has, under the alias of the query. */
export const sourceAt = (
  { reference, fragments }: Pick<Relation, "reference" | "fragments">,
  site: string,
): string => {
  const { alias, table } = reference;
  const local = fragments.filter((fragment) => fragment.site === site);
  const shared = table.columns.filter(
    (column) =>
      table.key.includes(column) || local.every((fragment) => fragment.columns.includes(column)),
  );
  const from =
    local.length === 1
      ? quoted(local[0].name)
      : `(${local.map(({ name }) => `select ${list(shared)} from ${quoted(name)}`).join(" union all ")})`;
  return `${from} as ${quoted(alias)}`;
};

/** Columns by which two relations are joined. */
export interface Edge {
  readonly between: readonly [Relation, Relation];
  readonly columns: readonly [readonly string[], readonly string[]];
}

export const edgesOf = (query: Query, relations: readonly Relation[]): readonly Edge[] => {
  const having = ({ reference, name }: Column) =>
    relations.find(
      (relation) => relation.reference === reference && relation.columns.includes(name),
    );
  const joins = query.equal.flatMap(([left, right]): Edge[] => {
    const [a, b] = [having(left), having(right)];
    return a && b ? [{ between: [a, b], columns: [[left.name], [right.name]] }] : [];
  });
  const halves = relations.flatMap((a, i) =>
    relations
      .slice(i + 1)
      .filter((b) => b.reference === a.reference)
      .map(
        (b): Edge => ({ between: [a, b], columns: [a.reference.table.key, b.reference.table.key] }),
      ),
  );
  return [...joins, ...halves];
};
