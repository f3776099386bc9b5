// Tables whose fragments are at several sites, and queries over them.
import type { PGlite } from "@electric-sql/pglite";
import type { SelectStmt } from "libpg-query";
import type { Column } from "./analyze-query.ts";
import { analyzeQuery, type Functions, parseQuery, type Query } from "./analyze-query.ts";
import { type MeasuredRelation, measureRelation } from "./measure.ts";
import { type Plan, planGather, planJoinAtSites } from "./plan.ts";
import { QueryError } from "./query-error.ts";
import { buildJoinEdges, buildRelations, type Relation } from "./relation.ts";
import { type PlannedQuery, runPlan, type Step } from "./run-plan.ts";
import {
  GLOBAL_SCHEMA,
  getSiteSchema,
  openDatabase,
  quoteName,
  type Sql,
  useSchema,
} from "./sites.ts";
import { type Describe, splitQuery } from "./split-query.ts";
import { storeTables } from "./store-tables.ts";
import { STRATEGIES, type StrategyName } from "./strategies.ts";
import { findNodes, formatSql } from "./syntax.ts";
import { parseTablesFile, resolveTables, type Table, type TablesFile } from "./table.ts";

export interface QueryOptions {
  /** The site that needs the answer. The default is that of the first fragment. */
  readonly at?: string;
  /** The default is the strategy that moves the fewest bytes. */
  readonly strategy?: StrategyName;
}

/** How a query runs. All sizes are in bytes, and known or estimated before it runs. */
export interface QueryPlan {
  readonly at: string;
  readonly strategy: StrategyName;
  readonly moves: Plan["moves"];
  readonly bytes: number;
  /** The best plan of each strategy that is possible. */
  readonly strategies: readonly { readonly strategy: StrategyName; readonly bytes: number }[];
}

export interface QueryAnswer {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly unknown[])[];
  readonly plan: QueryPlan;
  /** What ran where, and what was sent. */
  readonly steps: readonly Step[];
  /** The bytes that were sent between sites. */
  readonly bytes: number;
}

export interface OpenTables {
  readonly sites: readonly string[];
  query(sql: string, options?: QueryOptions): Promise<QueryAnswer>;
  /** Does not run the query, and needs no rows: sizes may be declared instead. */
  plan(sql: string, options?: QueryOptions): Promise<QueryPlan>;
  close(): Promise<void>;
}

export interface OpenOptions {
  /** Where files with rows are looked for. The default is the current folder. */
  readonly folder?: string;
  /** A database to use instead of a new one. It stays open. */
  readonly database?: PGlite;
}

export const openTables = async (
  declared: TablesFile,
  options: OpenOptions = {},
): Promise<OpenTables> => {
  const tables = resolveTables(parseTablesFile(declared));
  const database = options.database ?? (await openDatabase());
  const sites = [
    ...new Set([...tables.values()].flatMap(({ fragments }) => fragments.map(({ site }) => site))),
  ];
  const close = async () => {
    if (options.database === undefined) return database.close();
    for (const schema of [GLOBAL_SCHEMA, ...sites.map(getSiteSchema)])
      await database.exec(`drop schema if exists "${schema}" cascade`);
  };
  try {
    await database.transaction((sql) => storeTables(sql, tables.values(), options.folder ?? "."));
  } catch (error) {
    await close();
    throw error;
  }
  const functions = await loadFunctions(database);

  /** Nothing that a query creates is left. */
  const inside = async <T>(run: (sql: Sql) => Promise<T>): Promise<T> =>
    database.transaction(async (sql) => {
      const result = await run(sql).catch((cause) => {
        // Errors of PostgreSQL have a severity. Some show only when there are rows, such as a division by zero.
        throw cause?.severity === undefined
          ? cause
          : new QueryError(`the query failed: ${cause.message}`, { cause });
      });
      await sql.rollback();
      return result;
    });

  const planned = async (sql: Sql, text: string, { at = sites[0], strategy }: QueryOptions) => {
    if (!sites.includes(at))
      throw new QueryError(`there is no site ${at}; sites: ${sites.join(", ")}`);
    const parsed = await parseOrExplain(text);
    const describe = createDescriber(sql);
    const fields = await describe(parsed);
    const plans = await enumeratePlans(sql, parsed, { tables, functions, describe, at });
    const possible = plans.filter(
      ({ plan }) => strategy === undefined || plan.strategy === strategy,
    );
    const chosen = findCheapest(possible);
    if (chosen === undefined)
      throw new QueryError(
        `the query cannot run as ${strategy}; possible: ${listStrategies(plans).join(", ")}`,
      );
    const { moves, bytes } = chosen.plan;
    const strategies = listStrategies(plans).map((name) => ({
      strategy: name,
      bytes: findCheapest(plans.filter(({ plan }) => plan.strategy === name))!.plan.bytes,
    }));
    const plan: QueryPlan = { at, strategy: chosen.plan.strategy, moves, bytes, strategies };
    return { chosen, plan, columns: fields.map(({ name }) => name) };
  };

  return {
    sites,
    close,
    plan: (text, given = {}) => inside(async (sql) => (await planned(sql, text, given)).plan),
    query: (text, given = {}) =>
      inside(async (sql) => {
        const { chosen, plan, columns } = await planned(sql, text, given);
        const empty = chosen.query.references.find(({ table }) => table.size !== undefined)?.table
          .name;
        if (empty !== undefined)
          throw new QueryError(
            `${empty} has no rows, only a size: the query can be planned, but not run`,
          );
        const { rows, steps } = await runPlan(sql, chosen, plan.at);
        const bytes = steps.reduce((sum, step) => sum + ("bytes" in step ? step.bytes : 0), 0);
        return { columns, rows, plan, steps, bytes };
      }),
  };
};

const listStrategies = (plans: readonly PlannedQuery[]): readonly StrategyName[] =>
  STRATEGIES.filter((name) => plans.some(({ plan }) => plan.strategy === name));

/** Of equal ones, the last: it leaves the most work to the sites. */
const findCheapest = (plans: readonly PlannedQuery[]): PlannedQuery | undefined =>
  plans.reduce<PlannedQuery | undefined>(
    (best, each) => (best === undefined || each.plan.bytes <= best.plan.bytes ? each : best),
    undefined,
  );

const parseOrExplain = async (text: string): Promise<SelectStmt> => {
  try {
    return await parseQuery(text);
  } catch (cause) {
    throw cause instanceof QueryError
      ? cause
      : new QueryError(`the query is not correct: ${(cause as Error).message}`, { cause });
  }
};

/** The tables with all columns are empty, so this costs nothing and finds every mistake that the database knows. */
const createDescriber =
  (sql: Sql): Describe =>
  async (select) => {
    await useSchema(sql, GLOBAL_SCHEMA);
    const names = findNodes(select, "RangeVar").map(({ relname = "" }) => relname);
    const text = formatSql({ SelectStmt: select });
    try {
      for (const name of names.filter((each) => each.includes("#")))
        await sql.exec(
          `create table if not exists ${quoteName(name)} (like ${quoteName(name.split("#")[0])} including all)`,
        );
      return (await sql.query(`select * from (${text}) as answer limit 0`)).fields;
    } catch (cause) {
      throw new QueryError(`the query is not correct: ${(cause as Error).message}`, { cause });
    }
  };

interface PlanningContext {
  readonly tables: ReadonlyMap<string, Table>;
  readonly functions: Functions;
  readonly describe: Describe;
  readonly at: string;
}

const enumeratePlans = async (
  sql: Sql,
  parsed: SelectStmt,
  { tables, functions, describe, at }: PlanningContext,
): Promise<readonly PlannedQuery[]> => {
  const whole = analyzeQuery(parsed, tables, functions, false);
  const query = analyzeQuery(parsed, tables, functions, true);
  const split = await splitQuery(query, functions, describe);
  const needsKeys =
    split === undefined &&
    findNodes(parsed, "SelectStmt")
      .concat(parsed)
      .some(({ groupClause }) => groupClause);
  const relations = query.references.flatMap((reference) =>
    buildRelations(query, reference, needsKeys),
  );
  const edges = buildJoinEdges(query, relations);
  const groups = split?.groups?.map((node) =>
    "ColumnRef" in node ? query.resolve(node.ColumnRef) : undefined,
  );
  const measured: MeasuredRelation[] = [];
  for (const relation of relations) {
    const asked = [
      ...edges.flatMap(({ between, columns }) => columns.filter((_, i) => between[i] === relation)),
      ...(groups ?? []).flatMap((column) =>
        column !== undefined && hasColumn(relation, column) ? [[column.name]] : [],
      ),
    ];
    measured.push(
      await measureRelation(sql, relation, [
        ...new Map(asked.map((each) => [each.join(), each])).values(),
      ]),
    );
  }
  const common = { query, split, relations: measured, needsKeys };
  const plans: PlannedQuery[] = [
    await planShipWhole(sql, whole, at, needsKeys),
    { ...common, plan: planGather("push-down", measured, edges, at) },
  ];
  for (const [strategy, by] of [
    ["semi-join", "ids"],
    ["bloom", "filter"],
  ] as const) {
    const plan = planGather(strategy, measured, edges, at, by);
    if (plan.reducers.length > 0) plans.push({ ...common, plan });
  }
  if (split === undefined) return plans;
  const valuesOf = (column: Column | undefined): number => {
    const found = column && measured.find(({ relation }) => hasColumn(relation, column));
    return found?.distinct.get(column!.name)?.selected ?? Number.POSITIVE_INFINITY;
  };
  const returned = {
    groups: groups?.reduce((product, column) => product * valuesOf(column), 1),
    columns: split.atSites.targetList?.length ?? 1,
  };
  for (const driving of measured)
    plans.push({ ...common, plan: planJoinAtSites(driving, measured, edges, at, returned) });
  return plans;
};

const hasColumn = ({ reference, columns }: Relation, column: Column): boolean =>
  reference === column.reference && columns.includes(column.name);

/** All columns of all rows, for comparison. */
const planShipWhole = async (
  sql: Sql,
  query: Query,
  at: string,
  needsKeys: boolean,
): Promise<PlannedQuery> => {
  const relations: MeasuredRelation[] = [];
  for (const reference of query.references)
    for (const relation of buildRelations(query, reference, true, true))
      relations.push(await measureRelation(sql, relation, []));
  return {
    query,
    split: undefined,
    relations,
    needsKeys,
    plan: planGather("ship-whole", relations, [], at),
  };
};

const loadFunctions = async (database: PGlite): Promise<Functions> => {
  const named = async (condition: string) => {
    const { rows } = await database.query<{ proname: string }>(
      `select distinct proname from pg_proc where ${condition}`,
    );
    return new Set(rows.map(({ proname }) => proname));
  };
  return { volatile: await named("provolatile = 'v'"), aggregates: await named("prokind = 'a'") };
};
