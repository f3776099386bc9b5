// Tables whose fragments are at several sites, and queries over them.
import type { PGlite } from "@electric-sql/pglite";
import type { SelectStmt } from "libpg-query";
import { type Measured, measure } from "./measure.ts";
import { gather, joinAtSites, type Plan } from "./plan.ts";
import { QueryError } from "./query-error.ts";
import { type Functions, parseQuery, type Query, readQuery } from "./read-query.ts";
import { edgesOf, type Relation, relationsOf } from "./relation.ts";
import { type Planned, runPlan, type Step } from "./run-plan.ts";
import type { Column } from "./scope.ts";
import { enter, openDatabase, quoted, type Sql, schemaOf, WHOLE } from "./sites.ts";
import { type Describe, splitQuery } from "./split-query.ts";
import { storeTables } from "./store-tables.ts";
import { STRATEGIES, type StrategyName } from "./strategy-name.ts";
import { nodesOf, textOf } from "./syntax.ts";
import { type Table, tablesOf } from "./table.ts";
import { readTablesFile, type TablesFile } from "./tables-file.ts";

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
  const tables = tablesOf(readTablesFile(declared));
  const database = options.database ?? (await openDatabase());
  const sites = [
    ...new Set([...tables.values()].flatMap(({ fragments }) => fragments.map(({ site }) => site))),
  ];
  const close = async () => {
    if (options.database === undefined) return database.close();
    for (const schema of [WHOLE, ...sites.map(schemaOf)])
      await database.exec(`drop schema if exists "${schema}" cascade`);
  };
  try {
    await database.transaction((sql) => storeTables(sql, tables.values(), options.folder ?? "."));
  } catch (error) {
    await close();
    throw error;
  }
  const functions = await functionsOf(database);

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
    const parsed = await parsedOf(text);
    const describe = describeWith(sql);
    const fields = await describe(parsed);
    const plans = await plansOf(sql, parsed, { tables, functions, describe, at });
    const possible = plans.filter(
      ({ plan }) => strategy === undefined || plan.strategy === strategy,
    );
    const chosen = cheapest(possible);
    if (chosen === undefined)
      throw new QueryError(
        `the query cannot run as ${strategy}; possible: ${namesOf(plans).join(", ")}`,
      );
    const { moves, bytes } = chosen.plan;
    const strategies = namesOf(plans).map((name) => ({
      strategy: name,
      bytes: cheapest(plans.filter(({ plan }) => plan.strategy === name))!.plan.bytes,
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

const namesOf = (plans: readonly Planned[]): readonly StrategyName[] =>
  STRATEGIES.filter((name) => plans.some(({ plan }) => plan.strategy === name));

/** Of equal ones, the last: it leaves the most work to the sites. */
const cheapest = (plans: readonly Planned[]): Planned | undefined =>
  plans.reduce<Planned | undefined>(
    (best, each) => (best === undefined || each.plan.bytes <= best.plan.bytes ? each : best),
    undefined,
  );

const parsedOf = async (text: string): Promise<SelectStmt> => {
  try {
    return await parseQuery(text);
  } catch (cause) {
    throw cause instanceof QueryError
      ? cause
      : new QueryError(`the query is not correct: ${(cause as Error).message}`, { cause });
  }
};

/** The tables with all columns are empty, so this costs nothing and finds every mistake that the database knows. */
const describeWith =
  (sql: Sql): Describe =>
  async (select) => {
    await enter(sql, WHOLE);
    const names = nodesOf(select, "RangeVar").map(({ relname = "" }) => relname);
    const text = textOf({ SelectStmt: select });
    try {
      for (const name of names.filter((each) => each.includes("#")))
        await sql.exec(
          `create table if not exists ${quoted(name)} (like ${quoted(name.split("#")[0])} including all)`,
        );
      return (await sql.query(`select * from (${text}) as answer limit 0`)).fields;
    } catch (cause) {
      throw new QueryError(`the query is not correct: ${(cause as Error).message}`, { cause });
    }
  };

interface Context {
  readonly tables: ReadonlyMap<string, Table>;
  readonly functions: Functions;
  readonly describe: Describe;
  readonly at: string;
}

const plansOf = async (
  sql: Sql,
  parsed: SelectStmt,
  { tables, functions, describe, at }: Context,
): Promise<readonly Planned[]> => {
  const whole = readQuery(parsed, tables, functions, false);
  const query = readQuery(parsed, tables, functions, true);
  const split = await splitQuery(query, functions, describe);
  const needsKeys =
    split === undefined &&
    nodesOf(parsed, "SelectStmt")
      .concat(parsed)
      .some(({ groupClause }) => groupClause);
  const relations = query.references.flatMap((reference) =>
    relationsOf(query, reference, needsKeys),
  );
  const edges = edgesOf(query, relations);
  const groups = split?.groups?.map((node) =>
    "ColumnRef" in node ? query.resolve(node.ColumnRef) : undefined,
  );
  const measured: Measured[] = [];
  for (const relation of relations) {
    const asked = [
      ...edges.flatMap(({ between, columns }) => columns.filter((_, i) => between[i] === relation)),
      ...(groups ?? []).flatMap((column) =>
        column !== undefined && isIn(relation, column) ? [[column.name]] : [],
      ),
    ];
    measured.push(
      await measure(sql, relation, [...new Map(asked.map((each) => [each.join(), each])).values()]),
    );
  }
  const common = { query, split, relations: measured, needsKeys };
  const plans: Planned[] = [
    await shipWhole(sql, whole, at, needsKeys),
    { ...common, plan: gather("push-down", measured, edges, at) },
  ];
  for (const [strategy, by] of [
    ["semi-join", "ids"],
    ["bloom", "filter"],
  ] as const) {
    const plan = gather(strategy, measured, edges, at, by);
    if (plan.reducers.length > 0) plans.push({ ...common, plan });
  }
  if (split === undefined) return plans;
  const valuesOf = (column: Column | undefined): number => {
    const found = column && measured.find(({ relation }) => isIn(relation, column));
    return found?.distinct.get(column!.name)?.selected ?? Number.POSITIVE_INFINITY;
  };
  const returned = {
    groups: groups?.reduce((product, column) => product * valuesOf(column), 1),
    columns: split.atSites.targetList?.length ?? 1,
  };
  for (const driving of measured)
    plans.push({ ...common, plan: joinAtSites(driving, measured, edges, at, returned) });
  return plans;
};

const isIn = ({ reference, columns }: Relation, column: Column): boolean =>
  reference === column.reference && columns.includes(column.name);

/** All columns of all rows, for comparison. */
const shipWhole = async (
  sql: Sql,
  query: Query,
  at: string,
  needsKeys: boolean,
): Promise<Planned> => {
  const relations: Measured[] = [];
  for (const reference of query.references)
    for (const relation of relationsOf(query, reference, true, true))
      relations.push(await measure(sql, relation, []));
  return {
    query,
    split: undefined,
    relations,
    needsKeys,
    plan: gather("ship-whole", relations, [], at),
  };
};

const functionsOf = async (database: PGlite): Promise<Functions> => {
  const named = async (condition: string) => {
    const { rows } = await database.query<{ proname: string }>(
      `select distinct proname from pg_proc where ${condition}`,
    );
    return new Set(rows.map(({ proname }) => proname));
  };
  return { volatile: await named("provolatile = 'v'"), aggregates: await named("prokind = 'a'") };
};
