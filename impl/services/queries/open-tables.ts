// Distributed SQL queries over tables whose fragments are stored at several sites.
//
// `table.ts` resolves the declarations, and `store-tables.ts` loads the fragments into the
// simulated sites of `sites.ts`. A query is analysed (`analyze-query.ts`), divided into relations
// (`relation.ts`) and measured (`measure.ts`). `plan.ts` estimates the bytes that each strategy
// would move, and `split-query.ts` rewrites the query for joins at the sites. This file picks the
// cheapest plan, and `run-plan.ts` runs it. `replicas.ts` says which copy of a table a site reads.

import type { PGlite } from "@electric-sql/pglite";
import type { SelectStmt } from "libpg-query";
import { rejectUnknownOptions } from "../../runtime/unknown-options.ts";
import type { Column } from "./analyze-query.ts";
import { analyzeQuery, type Functions, parseQuery, type Query } from "./analyze-query.ts";
import { explainMissingPlan } from "./explain-strategy.ts";
import { DEFAULT_VALUE_BYTES, type MeasuredRelation, measureRelation } from "./measure.ts";
import { listAskedSites, type Plan, planGather, planHashJoin, planJoinAtSites } from "./plan.ts";
import { QueryError } from "./query-error.ts";
import { buildJoinEdges, buildRelations, mergeJoinEdges, type Relation } from "./relation.ts";
import { chooseCopies, resolveDistances } from "./replicas.ts";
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
import {
  listTableSites,
  parseTablesFile,
  resolveTables,
  type Table,
  type TablesFile,
} from "./table.ts";

/** Options of `query` and `plan`. */
export interface QueryOptions {
  /** The site that receives the answer. The default is the site of the first fragment. */
  readonly at?: string;
  /** Forces a strategy. The default is the one that moves the fewest bytes. */
  readonly strategy?: StrategyName;
}

/** The plan for a query. Its sizes are counted or estimated before the query runs. */
export interface QueryPlan {
  /** The site that receives the answer. */
  readonly at: string;
  /** The chosen strategy. */
  readonly strategy: StrategyName;
  /** The sites that are asked for rows, including those that find none. Every plan has them. */
  readonly sites?: readonly string[];
  /** The expected transfers between sites. */
  readonly moves: Plan["moves"];
  /** The total bytes of those transfers. */
  readonly bytes: number;
  /** The cost of the best plan for each strategy that is possible. */
  readonly strategies: readonly { readonly strategy: StrategyName; readonly bytes: number }[];
  /** If the query reads a replicated table, the cost of the best plan that uses no replica. */
  readonly bytesWithoutReplicas?: number;
}

/** The result of a query, and how it was computed. */
export interface QueryAnswer {
  /** The names of the result's columns. */
  readonly columns: readonly string[];
  /** The rows, each with its values in the order of `columns`. */
  readonly rows: readonly (readonly unknown[])[];
  /** The plan that was run. */
  readonly plan: QueryPlan;
  /** The statements that ran at each site, and the transfers between sites. */
  readonly steps: readonly Step[];
  /** The bytes that were sent between sites. */
  readonly bytes: number;
}

/** A set of loaded tables, ready for queries. */
export interface OpenTables {
  /** The names of all sites. */
  readonly sites: readonly string[];
  /** Plans and runs one SELECT statement. Rejects with `QueryError` if it is invalid. */
  query(sql: string, options?: QueryOptions): Promise<QueryAnswer>;
  /** Plans a query without running it. This also works for tables that declare only a size. */
  plan(sql: string, options?: QueryOptions): Promise<QueryPlan>;
  /** Closes the embedded database, or drops the tables from one that was passed in. */
  close(): Promise<void>;
}

/** Options of `openTables`. */
export interface OpenOptions {
  /** The folder that paths of row files are relative to. The default is the current folder. */
  readonly folder?: string;
  /** A database to use instead of a new one. `close` leaves it open. */
  readonly database?: PGlite;
}

/**
 * Loads the declared tables into simulated sites. It needs the package `@electric-sql/pglite`.
 * Rejects with `QueryError` if a declaration or a row is invalid.
 */
export const openTables = async (
  declared: TablesFile,
  options: OpenOptions = {},
): Promise<OpenTables> => {
  rejectUnknownOptions(options, ["folder", "database"]);
  const file = parseTablesFile(declared);
  const tables = resolveTables(file);
  const sites = listTableSites(tables.values());
  const distance = resolveDistances(file.distances, sites);
  const database = options.database ?? (await openDatabase());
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

  /** Runs in a transaction that is rolled back, so that a query leaves no tables behind. */
  const withRollback = async <T>(run: (sql: Sql) => Promise<T>): Promise<T> =>
    database.transaction(async (sql) => {
      const result = await run(sql).catch((cause) => {
        // PostgreSQL's errors have a severity. Some occur only with rows, such as a division by
        // zero.
        throw cause?.severity === undefined
          ? cause
          : new QueryError(`the query failed: ${cause.message}`, { cause });
      });
      await sql.rollback();
      return result;
    });

  const choosePlan = async (sql: Sql, text: string, queryOptions: QueryOptions) => {
    rejectUnknownOptions(queryOptions, ["at", "strategy"]);
    const { at = sites[0], strategy } = queryOptions;
    if (!sites.includes(at))
      throw new QueryError(`there is no site ${at}; sites: ${sites.join(", ")}`);
    const parsed = await parseOrExplain(text);
    const describe = createDescriber(sql);
    const fields = await describe(parsed);
    const context = { tables, functions, describe, at };
    const plans = await enumeratePlans(sql, parsed, {
      ...context,
      tables: chooseCopies(tables, at, distance),
    });
    const possible = plans.filter(
      ({ plan }) => strategy === undefined || plan.strategy === strategy,
    );
    const chosen = findCheapest(possible);
    if (chosen === undefined)
      throw new QueryError(
        `the query cannot run as ${strategy}; possible: ${listStrategies(plans).join(", ")}. ${explainMissingPlan(strategy, plans)}`,
      );
    const { moves, bytes } = chosen.plan;
    const strategies = listStrategies(plans).map((name) => ({
      strategy: name,
      bytes: findCheapest(plans.filter(({ plan }) => plan.strategy === name))!.plan.bytes,
    }));
    const withoutReplicas = chosen.query.references.some(({ table }) => table.replicas)
      ? findCheapest(await enumeratePlans(sql, parsed, context))
      : undefined;
    const asked = chosen.relations.flatMap(({ relation }) =>
      listAskedSites(chosen.plan, relation, chosen.relations, at),
    );
    const plan: QueryPlan = {
      at,
      strategy: chosen.plan.strategy,
      sites: sites.filter((site) => asked.includes(site)),
      moves,
      bytes,
      strategies,
      ...(withoutReplicas && { bytesWithoutReplicas: withoutReplicas.plan.bytes }),
    };
    return { chosen, plan, columns: fields.map(({ name }) => name) };
  };

  return {
    sites,
    close,
    plan: (text, queryOptions = {}) =>
      withRollback(async (sql) => (await choosePlan(sql, text, queryOptions)).plan),
    query: (text, queryOptions = {}) =>
      withRollback(async (sql) => {
        const { chosen, plan, columns } = await choosePlan(sql, text, queryOptions);
        const sizeOnlyTable = chosen.query.references.find(({ table }) => table.size !== undefined)
          ?.table.name;
        if (sizeOnlyTable !== undefined)
          throw new QueryError(
            `${sizeOnlyTable} has no rows, only a size: the query can be planned, but not run`,
          );
        const { rows, steps } = await runPlan(sql, chosen, plan.at);
        const bytes = steps.reduce((sum, step) => sum + ("bytes" in step ? step.bytes : 0), 0);
        return { columns, rows, plan, steps, bytes };
      }),
  };
};

const listStrategies = (plans: readonly PlannedQuery[]): readonly StrategyName[] =>
  STRATEGIES.filter((name) => plans.some(({ plan }) => plan.strategy === name));

/** On a tie, the last plan wins, because it leaves the most work to the sites. */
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
      : new QueryError(`invalid query: ${(cause as Error).message}`, { cause });
  }
};

/**
 * Creates a function that checks a query against the global schema. Its tables are empty, so this
 * is cheap, and it finds every error that does not depend on rows.
 */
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
      throw new QueryError(`invalid query: ${(cause as Error).message}`, { cause });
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
  const unoptimised = analyzeQuery(parsed, tables, functions, false);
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
    const columnSets = [
      ...[...edges, ...mergeJoinEdges(edges)].flatMap(({ between, columns }) =>
        columns.filter((_, i) => between[i] === relation),
      ),
      ...(groups ?? []).flatMap((column) =>
        column !== undefined && hasColumn(relation, column) ? [[column.name]] : [],
      ),
    ];
    measured.push(
      await measureRelation(sql, relation, [
        ...new Map(columnSets.map((each) => [each.join(), each])).values(),
      ]),
    );
  }
  const common = { query, split, relations: measured, needsKeys };
  const plans: PlannedQuery[] = [
    await planShipWhole(sql, unoptimised, at, needsKeys),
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
  const countDistinct = (column: Column | undefined): number => {
    const found = column && measured.find(({ relation }) => hasColumn(relation, column));
    return found?.distinct.get(column!.name)?.selected ?? Number.POSITIVE_INFINITY;
  };
  const siteOutput = {
    groups: groups?.reduce((product, column) => product * countDistinct(column), 1),
    columns: split.atSites.targetList?.length ?? 1,
    rowBytes: estimateRowBytes(split.atSites, query, measured),
  };
  for (const edge of edges) {
    const plan = planHashJoin(edge, measured, edges, at, siteOutput);
    if (plan !== undefined) plans.push({ ...common, plan });
  }
  for (const driving of measured)
    plans.push({ ...common, plan: planJoinAtSites(driving, measured, edges, at, siteOutput) });
  return plans;
};

/** A column has its measured size, and a computed value the default one. */
const estimateRowBytes = (
  { targetList = [] }: SelectStmt,
  query: Query,
  measured: readonly MeasuredRelation[],
): number => {
  const sizes = targetList.map((target) => {
    const value = "ResTarget" in target ? target.ResTarget.val : undefined;
    const column = value && "ColumnRef" in value ? query.resolve(value.ColumnRef) : undefined;
    const found = column && measured.find(({ relation }) => hasColumn(relation, column));
    return found?.columnBytes?.get(column!.name) ?? DEFAULT_VALUE_BYTES;
  });
  return sizes.reduce((sum, bytes) => sum + bytes, 0);
};

const hasColumn = ({ reference, columns }: Relation, column: Column): boolean =>
  reference === column.reference && columns.includes(column.name);

/** Plans the baseline, which sends all columns of all rows. */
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
  const selectNames = async (condition: string) => {
    const { rows } = await database.query<{ proname: string }>(
      `select distinct proname from pg_proc where ${condition}`,
    );
    return new Set(rows.map(({ proname }) => proname));
  };
  return {
    volatile: await selectNames("provolatile = 'v'"),
    aggregates: await selectNames("prokind = 'a'"),
  };
};
