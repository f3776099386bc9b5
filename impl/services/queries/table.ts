// Table declarations: the format that users write, and its resolution into tables and fragments
// with all defaults filled in.
import { z } from "zod";
import { formatIssues } from "../../kit/schema.ts";
import { QueryError } from "./query-error.ts";

const nameSchema = z
  .string()
  .regex(
    /^[a-z_][a-z0-9_]{0,39}$/,
    "a name must have 1 to 40 lower-case letters, digits or _, and must not start with a digit (for a header such as Order ID, write order_id)",
  );
const siteSchema = z
  .string()
  .regex(/^[\w-]{1,40}$/, "a site name must have 1 to 40 letters, digits, - or _");
const typeSchema = z
  .string()
  .regex(/^[a-zA-Z][\w ]*(\(\d+(, *\d+)?\))?[\w ]*(\[\])?$/, "expected a PostgreSQL type");

const fragmentSchema = z.strictObject({
  site: siteSchema,
  /** The rows of a horizontal fragment, as a condition in SQL. The default is all rows. */
  where: z.string().optional(),
  /**
   * The columns of a vertical fragment. Each fragment has the key as well. The default is all
   * columns.
   */
  columns: z.array(nameSchema).min(1).optional(),
  /** The fragment's fraction of the rows, for a table that declares only its size. */
  share: z.number().min(0).max(1).optional(),
});

const tableSchema = z.strictObject({
  columns: z.record(nameSchema, typeSchema),
  key: z.union([nameSchema, z.array(nameSchema).min(1)]),
  /** The site that stores the table, if it is not fragmented. */
  site: siteSchema.optional(),
  /** The other sites that store a whole copy of the table. It needs a `site`. */
  replicas: z.array(siteSchema).optional(),
  fragments: z
    .union([
      z.array(fragmentSchema).min(1),
      /**
       * Derived fragmentation: each row is stored with the row of table `like` that its column `by`
       * refers to.
       */
      z.strictObject({ like: nameSchema, by: nameSchema }),
    ])
    .optional(),
  /** The rows, or a file with them: CSV with a header, or a JSON array of objects. */
  rows: z.union([z.string(), z.array(z.record(z.string(), z.unknown()))]).optional(),
  /** The header of each column whose name does not follow from its header in the file. */
  headers: z.record(nameSchema, z.string()).optional(),
  /**
   * The order of day, month and year in dates such as 04.03.2024. Without it, an ambiguous date is
   * an error.
   */
  dateOrder: z.enum(["DMY", "MDY", "YMD"]).optional(),
  /**
   * The character before the fraction of a number that is written as text. The default is the
   * point.
   */
  decimalSeparator: z.enum([".", ","]).optional(),
  /** The table's size, instead of its rows. Queries on it can be planned, but not run. */
  size: z
    .strictObject({
      rows: z.number().int().min(0),
      /** The average size of a value in bytes. */
      bytes: z.record(nameSchema, z.number().min(0)).optional(),
      /** The number of distinct values. */
      distinct: z.record(nameSchema, z.number().int().min(1)).optional(),
    })
    .optional(),
});

const fileSchema = z.strictObject({
  tables: z.record(nameSchema, tableSchema),
  /** The distances between sites, in any unit. They decide which copy of a table a site reads. */
  distances: z.record(siteSchema, z.record(siteSchema, z.number().positive())).optional(),
});

/** Tables and their fragments, as they are declared in a file or a program. */
export type TablesFile = z.input<typeof fileSchema>;
export type DeclaredTable = TablesFile["tables"][string];

export const parseTablesFile = (value: unknown): TablesFile => {
  const parsed = fileSchema.safeParse(value);
  if (parsed.success) return parsed.data;
  throw new QueryError(`invalid table declarations: ${formatIssues(parsed.error)}`);
};

export interface Fragment {
  readonly name: string;
  readonly site: string;
  /** The columns apart from the key, which every fragment has. */
  readonly columns: readonly string[];
  readonly where?: string;
  /** With derived fragmentation, the fragment of the other table that these rows follow. */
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
  /** The other sites that store a copy. A table with copies has only one fragment. */
  readonly replicas?: readonly string[] | undefined;
  /** The site of the copy that each site reads. `chooseCopies` sets it for a query. */
  readonly nearestCopy?: ReadonlyMap<string, string>;
  readonly headers?: DeclaredTable["headers"];
  readonly rows: DeclaredTable["rows"];
  readonly dateOrder?: DeclaredTable["dateOrder"];
  readonly decimalSeparator?: DeclaredTable["decimalSeparator"];
  readonly size: DeclaredTable["size"];
}

/** Resolves all tables. A derived table comes after the table that it follows. */
export const resolveTables = ({ tables }: TablesFile): ReadonlyMap<string, Table> => {
  const resolved = new Map<string, Table>();
  const add = (name: string, path: readonly string[]): Table => {
    const known = resolved.get(name);
    if (known !== undefined) return known;
    if (path.includes(name))
      throw new QueryError(
        `${[...path, name].join(" is stored like ")}: one of them needs fragments`,
      );
    const declared = tables[name];
    const { fragments, replicas } = declared;
    if (replicas !== undefined && fragments !== undefined)
      throw new QueryError(
        `${name} has both fragments and replicas. Only a whole table can be replicated, so give it a site instead of fragments.`,
      );
    if (fragments === undefined || Array.isArray(fragments)) {
      const table = resolvePrimaryTable(name, declared);
      resolved.set(name, table);
      return table;
    }
    if (!Object.hasOwn(tables, fragments.like))
      throw new QueryError(
        `${name} is stored like ${fragments.like}, which is not declared; tables: ${Object.keys(tables)}`,
      );
    const table = resolveDerivedTable(
      name,
      declared,
      add(fragments.like, [...path, name]),
      fragments.by,
    );
    resolved.set(name, table);
    return table;
  };
  for (const name of Object.keys(tables)) add(name, []);
  return resolved;
};

const resolveCommonFields = (
  name: string,
  { columns, key, headers, rows, size, dateOrder, decimalSeparator }: DeclaredTable,
) => {
  const keys = [key].flat();
  for (const column of keys)
    if (!Object.hasOwn(columns, column))
      throw new QueryError(
        `${name} has no column ${column}, which is its key; it has ${Object.keys(columns)}`,
      );
  for (const column of Object.keys(headers ?? {}))
    if (!Object.hasOwn(columns, column))
      throw new QueryError(
        `${name} has no column ${column}, which its headers name; it has ${Object.keys(columns)}`,
      );
  return {
    name,
    headers,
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
  const nonKeyColumns = table.columns.filter((column) => !table.key.includes(column));
  const list = Array.isArray(fragments) ? fragments : [{ site: site! }];
  const slices = new Set(list.map(({ where }) => where)).size;
  const replicas = [...new Set(declared.replicas)].filter((other) => other !== site);
  return {
    ...table,
    replicas: replicas.length === 0 ? undefined : replicas,
    fragments: list.map(({ site, where, columns, share }, i) => {
      const unknown = columns?.find((column) => !table.columns.includes(column));
      if (unknown !== undefined)
        throw new QueryError(`${name} has no column ${unknown}, which its fragment ${i + 1} names`);
      return {
        name: `${name}:${i + 1}`,
        site,
        columns:
          columns === undefined
            ? nonKeyColumns
            : nonKeyColumns.filter((column) => columns.includes(column)),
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
    replicas: owner.replicas,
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

/** Returns a fragment, followed by its replicas. */
export const listCopies = ({ replicas = [] }: Table, fragment: Fragment): readonly Fragment[] => [
  fragment,
  ...replicas.map((site) => ({ ...fragment, site })),
];

/** Returns the sites that store any part of the tables, in the order of their declaration. */
export const listTableSites = (tables: Iterable<Table>): string[] => {
  const copies = [...tables].flatMap((table) =>
    table.fragments.flatMap((fragment) => listCopies(table, fragment)),
  );
  return [...new Set(copies.map(({ site }) => site))];
};

/** Returns the fragments that hold a column. Each row is in exactly one of them. */
export const findFragmentsWith = (table: Table, column: string): readonly Fragment[] =>
  table.key.includes(column)
    ? findCoveringFragments(table)
    : table.fragments.filter(({ columns }) => columns.includes(column));

/** Returns fragments that hold every row once, for queries that need at most the key. */
export const findCoveringFragments = (table: Table): readonly Fragment[] => {
  const column = table.columns.find((each) => !table.key.includes(each));
  return column === undefined ? table.fragments : findFragmentsWith(table, column);
};
