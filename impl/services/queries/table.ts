// Tables and their fragments, with all defaults filled in.
import { QueryError } from "./query-error.ts";
import type { DeclaredTable, TablesFile } from "./tables-file.ts";

export interface Fragment {
  readonly name: string;
  readonly site: string;
  /** Without the key, which every fragment has. */
  readonly columns: readonly string[];
  readonly where?: string;
  /** The fragment of the other table that the rows belong to. */
  readonly owner?: string;
  readonly share: number;
}

export interface Table {
  readonly name: string;
  readonly columns: readonly string[];
  readonly typeOf: Readonly<Record<string, string>>;
  readonly key: readonly string[];
  readonly fragments: readonly Fragment[];
  /** The table whose rows these rows are stored with, and the column that refers to its key. */
  readonly placedBy?: {
    readonly owner: string;
    readonly ownerKey: string;
    readonly column: string;
  };
  readonly rows: DeclaredTable["rows"];
  readonly dateOrder?: DeclaredTable["dateOrder"];
  readonly decimalSeparator?: DeclaredTable["decimalSeparator"];
  readonly size: DeclaredTable["size"];
}

/** The declared tables. A table comes after the one that its rows are stored with. */
export const resolveTables = ({ tables }: TablesFile): ReadonlyMap<string, Table> => {
  const done = new Map<string, Table>();
  const add = (name: string, path: readonly string[]): Table => {
    const known = done.get(name);
    if (known !== undefined) return known;
    if (path.includes(name))
      throw new QueryError(
        `${[...path, name].join(" is stored like ")}: one of them needs fragments`,
      );
    const declared = tables[name];
    const { fragments } = declared;
    if (fragments === undefined || Array.isArray(fragments)) {
      const made = resolvePrimaryTable(name, declared);
      done.set(name, made);
      return made;
    }
    if (!(fragments.like in tables))
      throw new QueryError(
        `${name} is stored like ${fragments.like}, which is not declared; tables: ${Object.keys(tables)}`,
      );
    const made = resolveDerivedTable(
      name,
      declared,
      add(fragments.like, [...path, name]),
      fragments.by,
    );
    done.set(name, made);
    return made;
  };
  for (const name of Object.keys(tables)) add(name, []);
  return done;
};

const resolveCommonFields = (
  name: string,
  { columns, key, rows, size, dateOrder, decimalSeparator }: DeclaredTable,
) => {
  const keys = [key].flat();
  for (const column of keys)
    if (!(column in columns))
      throw new QueryError(
        `${name} has no column ${column}, which is its key; it has ${Object.keys(columns)}`,
      );
  return {
    name,
    columns: Object.keys(columns),
    typeOf: columns,
    key: keys,
    rows,
    size,
    dateOrder,
    decimalSeparator,
  };
};

const resolvePrimaryTable = (name: string, declared: DeclaredTable): Table => {
  const table = resolveCommonFields(name, declared);
  const { site, fragments } = declared;
  if ((site === undefined) === (fragments === undefined))
    throw new QueryError(`${name} needs either a site or fragments`);
  const others = table.columns.filter((column) => !table.key.includes(column));
  const list = Array.isArray(fragments) ? fragments : [{ site: site! }];
  const slices = new Set(list.map(({ where }) => where)).size;
  return {
    ...table,
    fragments: list.map(({ site, where, columns, share }, i) => {
      const unknown = columns?.find((column) => !table.columns.includes(column));
      if (unknown !== undefined)
        throw new QueryError(`${name} has no column ${unknown}, which its fragment ${i + 1} names`);
      return {
        name: `${name}:${i + 1}`,
        site,
        columns:
          columns === undefined ? others : others.filter((column) => columns.includes(column)),
        ...(where === undefined ? {} : { where }),
        share: share ?? 1 / slices,
      };
    }),
  };
};

const resolveDerivedTable = (
  name: string,
  declared: DeclaredTable,
  owner: Table,
  by: string,
): Table => {
  const table = resolveCommonFields(name, declared);
  const problem =
    (declared.site !== undefined && "it has a site of its own") ||
    (!table.columns.includes(by) && `it has no column ${by}`) ||
    (owner.key.length > 1 && `the key of ${owner.name} has several columns`) ||
    (owner.fragments.some(({ columns }) => columns.length < owner.columns.length - 1) &&
      `${owner.name} is divided by columns`);
  if (problem) throw new QueryError(`${name} cannot be stored like ${owner.name}: ${problem}`);
  return {
    ...table,
    placedBy: { owner: owner.name, ownerKey: owner.key[0], column: by },
    fragments: owner.fragments.map(({ name: fragment, site, share }, i) => ({
      name: `${name}:${i + 1}`,
      site,
      columns: table.columns.filter((column) => !table.key.includes(column)),
      owner: fragment,
      share,
    })),
  };
};

/** The fragments that have a column. Each row is in exactly one of them. */
export const findFragmentsWith = (table: Table, column: string): readonly Fragment[] =>
  table.key.includes(column)
    ? findCoveringFragments(table)
    : table.fragments.filter(({ columns }) => columns.includes(column));

/** Fragments that have every row once, for queries that need no column, or only the key. */
export const findCoveringFragments = (table: Table): readonly Fragment[] => {
  const column = table.columns.find((each) => !table.key.includes(each));
  return column === undefined ? table.fragments : findFragmentsWith(table, column);
};
