// Finds the statements whose result depends on the order in which PostgreSQL happens to find rows.
// That order comes from the query plan, and a large table gets another plan than a small one.

import type { Node, SelectStmt } from "libpg-query";
import { cacheBySql } from "./definitions.ts";
import { findNodes, getName, loadParser, tryParse } from "./sql-parser.ts";
import { quoteLiteral } from "./sql-text.ts";

/** A statement without any of these shows the order of rows only by returning several. */
export const MAY_PICK_ROWS: RegExp = /\b(limit|fetch|distinct\s+on)\b|_agg\s*\(/i;

const ORDERED_AGGREGATE = /^(array|string|jsonb?)_agg$/;

/** If two rows of the table agree in all of these columns, their order is left to the plan. */
export interface SortKey {
  readonly table: string;
  readonly columns: readonly string[];
}

const listColumns = (tree: unknown): string[] =>
  findNodes(tree, "ColumnRef").map(({ fields }) => getName(fields));

/** Lists the columns that `a = … and b = …` gives one value. */
const listFixedColumns = (condition: Node | undefined): string[] => {
  if (condition === undefined) return [];
  if ("BoolExpr" in condition && condition.BoolExpr.boolop === "AND_EXPR")
    return condition.BoolExpr.args!.flatMap(listFixedColumns);
  if ("NullTest" in condition && condition.NullTest.nulltesttype === "IS_NULL")
    return listColumns(condition);
  if (!("A_Expr" in condition)) return [];
  const { kind, name, lexpr, rexpr } = condition.A_Expr;
  return kind === "AEXPR_OP" && getName(name) === "=" ? listColumns([lexpr, rexpr]) : [];
};

/** It follows an alias or a position, as in `order by 1`. */
const listSortedColumns = ({ sortClause, targetList }: SelectStmt): string[] => {
  const names = listColumns(sortClause);
  const positions = findNodes(sortClause, "A_Const").map(({ ival }) => ival?.ival);
  const targets = targetList?.filter(
    (target, index) =>
      positions.includes(index + 1) ||
      ("ResTarget" in target && names.includes(target.ResTarget.name!)),
  );
  return [...names, ...listColumns(targets)];
};

const listKeysOfSource = (source: Node, columns: readonly string[]): SortKey[] => {
  if ("RangeVar" in source) return [{ table: source.RangeVar.relname!, columns }];
  if (!("JoinExpr" in source)) return [];
  const { larg, rarg, quals, usingClause = [] } = source.JoinExpr;
  const joined = [...listFixedColumns(quals), ...usingClause.map((name) => getName([name]))];
  return [...listKeysOfSource(larg!, columns), ...listKeysOfSource(rarg!, [...columns, ...joined])];
};

const listKeysOfSelect = (select: SelectStmt, returnsSeveralRows: boolean): SortKey[] => {
  const { targetList, fromClause = [], whereClause, groupClause, distinctClause } = select;
  const fixed = listFixedColumns(whereClause);
  const listKeys = (columns: readonly string[]) =>
    fromClause.flatMap((source) => listKeysOfSource(source, [...fixed, ...columns]));

  const ofAggregates = targetList?.flatMap((target) =>
    findNodes(target, "SubLink").length > 0
      ? []
      : findNodes(target, "FuncCall")
          .filter(({ funcname }) => ORDERED_AGGREGATE.test(getName(funcname)))
          .flatMap(({ agg_order }) => listKeys(listColumns([groupClause, agg_order]))),
  );
  const distinct = listColumns(distinctClause);
  const sorted = [...listSortedColumns(select), ...distinct];
  const showsOrder = returnsSeveralRows || select.limitCount !== undefined || distinct.length > 0;
  // `select 1 … limit 1` and `select name … order by name` give the same in every such order.
  const showsOtherColumns = listColumns(groupClause ?? targetList).some(
    (name) => !sorted.includes(name) && !fixed.includes(name),
  );
  return [...(ofAggregates ?? []), ...(showsOrder && showsOtherColumns ? listKeys(sorted) : [])];
};

const listSelects = cacheBySql(async (sql) =>
  findNodes(tryParse(await loadParser(), sql), "SelectStmt"),
);

/** Call it outside the sandbox. */
export const listSortKeys = async (sql: string, returnsSeveralRows: boolean): Promise<SortKey[]> =>
  (await listSelects(sql)).flatMap((select, index) =>
    listKeysOfSelect(select, returnsSeveralRows && index === 0),
  );

/** Builds a query that says whether two rows tie. The columns of other tables read as null. */
export const createTiesSql = ({ table, columns }: SortKey): string => {
  const values = [...new Set(columns)].map((name) => `to_jsonb(t.*) -> ${quoteLiteral(name)}`);
  const key = `array[${values}]::jsonb[]`;
  return `select quorate.has_ties(${quoteLiteral(table)}, ${quoteLiteral(key)}) as "hasTies"`;
};
