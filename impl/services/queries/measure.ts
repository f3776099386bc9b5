// How much of a relation each site would send. The sites count it, or it follows from the sizes that are declared.
import type { Node } from "libpg-query";
import type { Selection } from "./analyze-query.ts";
import { formatSelections, formatSiteSource, type Relation } from "./relation.ts";
import { getSiteSchema, quoteName, type Sql, useSchema } from "./sites.ts";

export interface Portion {
  readonly site: string;
  readonly rows: number;
  readonly bytes: number;
}

/** The different values of some columns: in all rows, and in the selected ones, with their average size. */
export interface DistinctValues {
  readonly all: number;
  readonly selected: number;
  readonly bytes: number;
}

export interface MeasuredRelation {
  readonly relation: Relation;
  /** The selected rows, at the sites that have any. */
  readonly portions: readonly Portion[];
  readonly distinct: ReadonlyMap<string, DistinctValues>;
}

const listSites = ({ fragments }: Relation): readonly string[] => [
  ...new Set(fragments.map(({ site }) => site)),
];

/** `asked` are the columns of which the different values matter. */
export const measureRelation = async (
  sql: Sql,
  relation: Relation,
  asked: readonly (readonly string[])[],
): Promise<MeasuredRelation> => {
  const { reference, columns, selections } = relation;
  if (reference.table.size !== undefined) return estimateRelation(relation, asked);
  const column = (name: string) => `${quoteName(reference.alias)}.${quoteName(name)}`;
  const size = (name: string) => `coalesce(octet_length(${column(name)}::text), 2) + 1`;
  const portions: Portion[] = [];
  const found = asked.map(() => ({ all: 0, selected: 0, bytes: 0 }));
  for (const site of listSites(relation)) {
    await useSchema(sql, getSiteSchema(site));
    const selected = `filter (where ${formatSelections(selections)})`;
    const counts = asked.flatMap((names, i) => {
      const values = names.length === 1 ? column(names[0]) : `(${names.map(column).join(", ")})`;
      return [
        `count(distinct ${values})::int as all${i}`,
        `count(distinct ${values}) ${selected}::int as selected${i}`,
        `coalesce(avg(${names.map(size).join(" + ")}), 0)::float8 as bytes${i}`,
      ];
    });
    const sums = [
      `count(*) ${selected}::int as rows`,
      `coalesce(sum(${columns.map(size).join(" + ")}) ${selected}, 0)::float8 as bytes`,
    ];
    const { rows } = await sql.query<Record<string, number>>(
      `select ${[...sums, ...counts].join(", ")} from ${formatSiteSource(relation, site)}`,
    );
    if (rows[0].rows > 0) portions.push({ site, rows: rows[0].rows, bytes: rows[0].bytes });
    found.forEach((distinct, i) => {
      distinct.all += rows[0][`all${i}`];
      distinct.selected += rows[0][`selected${i}`];
      distinct.bytes = Math.max(distinct.bytes, rows[0][`bytes${i}`]);
    });
  }
  return {
    relation,
    portions,
    distinct: new Map(asked.map((names, i) => [names.join(), found[i]])),
  };
};

const DEFAULT_VALUE_BYTES = 8;

const estimateRelation = (
  relation: Relation,
  asked: readonly (readonly string[])[],
): MeasuredRelation => {
  const { table } = relation.reference;
  const { rows, bytes = {}, distinct = {} } = table.size!;
  const width = (names: readonly string[]) =>
    names.reduce((sum, name) => sum + (bytes[name] ?? DEFAULT_VALUE_BYTES), 0);
  const valuesOf = (names: readonly string[]) =>
    Math.min(
      rows,
      table.key.every((key) => names.includes(key))
        ? rows
        : names.reduce((product, name) => product * (distinct[name] ?? rows), 1),
    );
  const fraction = relation.selections.reduce(
    (product, each) => product * estimateSelectivity(each, (name) => valuesOf([name])),
    1,
  );
  const portions = listSites(relation).map((site) => {
    const share = relation.fragments
      .filter((each) => each.site === site)
      .reduce((sum, each) => sum + each.share, 0);
    const count = Math.round(rows * share * fraction);
    return { site, rows: count, bytes: count * width(relation.columns) };
  });
  const selected = portions.reduce((sum, each) => sum + each.rows, 0);
  return {
    relation,
    portions: portions.filter((each) => each.rows > 0),
    distinct: new Map(
      asked.map((names) => {
        const all = valuesOf(names);
        return [names.join(), { all, selected: Math.min(all, selected), bytes: width(names) }];
      }),
    ),
  };
};

/** The textbook's guess: a value of a column selects its share of the rows, and any other condition a third. */
const estimateSelectivity = (
  { condition, columns }: Selection,
  valuesOf: (column: string) => number,
): number => {
  const isValue = (node: Node | undefined) => node !== undefined && "A_Const" in node;
  if (!("A_Expr" in condition) || condition.A_Expr.kind !== "AEXPR_OP" || columns.length !== 1)
    return 1 / 3;
  const { name = [], lexpr, rexpr } = condition.A_Expr;
  const isEqual = name.length === 1 && "String" in name[0] && name[0].String.sval === "=";
  return isEqual && (isValue(lexpr) || isValue(rexpr)) ? 1 / valuesOf(columns[0]) : 1 / 3;
};
