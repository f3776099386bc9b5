// Lists the assumptions of a verdict on PostgreSQL, and the statements that touch each. The text of a
// statement can only hint at that, so the full list is always in the JSON of the result.

/** The start of an application is explored only with `startup: "racing"`. */
export const ORDERED_STARTUP =
  'applications start in one order, without faults (startup: "racing" lifts this)';
export const RUNS_ALONE =
  "a SQL statement, with its functions and triggers, runs alone until it ends or waits for a lock";
export const FRESH_SNAPSHOT =
  "nothing commits between a statement's snapshot and a lock that it takes without waiting (lock first, then read in a second statement)";
/** `lock_timeout` is about nothing else, so setting it does not touch this. */
export const NO_TIMEOUTS = "PostgreSQL's own timeouts fire only while a statement waits for a lock";
export const DEFAULT_DEADLOCK_TIMEOUT =
  "PostgreSQL looks for a deadlock after one second, whatever deadlock_timeout says";
export const ARRIVAL_ORDER = "waiters get a lock in their order of arrival";
export const DISTINCT_TIMESTAMPS = "no two transactions get the same timestamp from PostgreSQL";
export const BEGIN_ORDER =
  "transactions get their timestamps in the order of their first statements, not of their BEGINs";
export const EQUAL_DATES =
  "clients that start at the same time read the same Date (world.together lifts this)";
export const NO_DEADLINE_PASSES =
  "no deadline passes while requests are under way (the fault late lifts this)";
export const COLLATION_C = "text sorts and changes case as in the collation C";
export const ROW_SECURITY =
  "row security applies only if the URL or SET ROLE names a role of the schema";
export const SMALL_PLANS =
  "query plans are those of these small tables, and decide the order of these rows (sort by a unique column too)";
export const ONE_SEED_TIME =
  "now() gave all of the schema's first rows one time (insert them with different times)";
export const ONE_SEED = "PostgreSQL's random values are those of one seed";

export const ASSUMPTIONS: readonly string[] = [
  RUNS_ALONE,
  NO_TIMEOUTS,
  COLLATION_C,
  ONE_SEED,
  ARRIVAL_ORDER,
  DISTINCT_TIMESTAMPS,
  // The uses that can be recognized get a warning, which says more than this sentence.
  "no result depends on the real clock, which 'now', 'today', extensions and migrations can read",
  SMALL_PLANS,
  "PostgreSQL always answers the same statements alike (a sample is checked)",
];

/** These two patterns are used both here and in SQL. */
const RANDOM_CALL = String.raw`(random(_normal|_uuid|_bytes)?|uuid_generate_v\d|uuidv\d|gen_salt)"?\s*\(`;
const TIMEOUT_SETTING = String.raw`(statement|transaction|session)_timeout[^a-z0-9]+(to[^a-z0-9]+)?[1-9]\w*`;

/** Lists of names in lower case. */
export interface SchemaFacts {
  /** The user's functions that can write, or see what others commit while they run. */
  readonly volatileFunctions: readonly string[];
  readonly randomFunctions: readonly string[];
  readonly tables: readonly string[];
  /** The views and stable functions, which may read any table with the statement's snapshot. */
  readonly storedQueries: readonly string[];
  readonly tablesWithTriggers: readonly string[];
  readonly tablesWithPolicies: readonly string[];
  readonly tablesWithRandomDefaults: readonly string[];
  /** The columns that have the database's default collation. */
  readonly textColumns: readonly string[];
  /** The timeouts that the database, a function or a role sets. Only the last kind has a `role`. */
  readonly timeouts: readonly { readonly setting: string; readonly role: string | null }[];
  /** Whether the database or a role sets `deadlock_timeout`. */
  readonly setsDeadlockTimeout: boolean;
}

export const SCHEMA_FACTS_SQL: string = `
  with functions as (
    select * from pg_proc p
    where oid >= 16384 and pronamespace::regnamespace::text not in ('quorate', 'pg_catalog')
      and not exists (select from pg_depend
        where (classid, objid, deptype) = ('pg_proc'::regclass, p.oid, 'e'))),
  tables as (
    select oid, lower(relname) as name, relkind from pg_class
    where oid >= 16384 and relnamespace <> 'quorate'::regnamespace and relkind in ('r', 'p', 'v', 'm'))
  select
    array(select lower(proname) from functions where provolatile = 'v') as "volatileFunctions",
    array(select lower(proname) from functions where prosrc ~* '${RANDOM_CALL}') as "randomFunctions",
    array(select name from tables) as tables,
    array(select name from tables where relkind = 'v'
      union select lower(proname) from functions where provolatile = 's') as "storedQueries",
    array(select name from tables join pg_trigger on tgrelid = tables.oid where not tgisinternal)
      as "tablesWithTriggers",
    array(select name from tables join pg_policy on polrelid = tables.oid) as "tablesWithPolicies",
    array(select name from tables join pg_attrdef on adrelid = tables.oid
      where pg_get_expr(adbin, adrelid) ~* '${RANDOM_CALL}') as "tablesWithRandomDefaults",
    array(select distinct lower(attname) from tables join pg_attribute on attrelid = tables.oid
      where attcollation = 'default'::regcollation) as "textColumns",
    array(select json_build_object(
        'setting', (regexp_match(setting, '(${TIMEOUT_SETTING})', 'i'))[1], 'role', rolname)
      from (
        select unnest(setconfig), rolname from pg_db_role_setting left join pg_roles on oid = setrole
        union select unnest(proconfig || prosrc), null from functions) settings (setting)
      where setting ~* '${TIMEOUT_SETTING}') as timeouts,
    exists (select from pg_db_role_setting where setconfig::text ~ 'deadlock_timeout')
      as "setsDeadlockTimeout"`;

const WORD = /[\p{L}\w$]+/gu;
const CALLED_NAME = /([\p{L}\w$]+)\s*\(/gu;
const WRITE =
  /\b(?:insert\s+into|(?<!\b(?:for|key|do)\s+)update|delete\s+from|merge\s+into)\s+(?:only\s+)?(?:[\p{L}\w$]+\.)?([\p{L}\w$]+)/gu;
/** The parts of a statement whose values are put in order. */
const ORDERED_VALUES =
  /\border\s+by\b.*?(?=\b(?:limit|offset|fetch|for|from|where)\b|;|$)|\b(?:min|max)\s*\([^)]*|(?<![\p{L}\w$])[\p{L}\w$]+\s*(?:<(?![>@<-])|>(?!>)|between\b)/gsu;

/** A name in a place where a statement can read a table. */
const SOURCE =
  /(?:\b(?:(?<!\bdelete\s+)from|join|using|table)\b|,)[\s(]*(?:only\s+)?(?:[\p{L}\w$]+\.)?(?=([\p{L}\w$]+)(?![\p{L}\w$.]))/gu;

/**
 * A lock that never waits gives the search no point at which to pause its statement. PostgreSQL
 * reads a locked row again, so the usual claim from a single queue table is safe. All other rows
 * come from the snapshot, which is older than the lock.
 */
const readsBesideTryLock = (sql: string, schema: SchemaFacts): boolean => {
  const isAdvisory = /\bpg_try_advisory_\w+\s*\(/.test(sql);
  if (!isAdvisory && !/\b(skip\s+locked|nowait)\b/.test(sql)) return false;
  if (sql.match(WORD)?.some((word) => schema.storedQueries.includes(word))) return true;
  const sources = [...sql.matchAll(SOURCE)].filter(([, name]) => schema.tables.includes(name));
  return sources.length > (isAdvisory ? 0 : 1);
};

/** `shape` is a statement without its values. */
export const listTouchedAssumptions = (shape: string, schema: SchemaFacts): string[] => {
  const sql = shape.toLowerCase().replaceAll('"', "");
  const called = [...sql.matchAll(CALLED_NAME)].map((match) => match[1]);
  const writes = [...sql.matchAll(WRITE)];
  const written = writes.map((match) => match[1]);
  const inserted = writes.filter(([text]) => text.startsWith("insert")).map((match) => match[1]);
  const ordered = sql.match(ORDERED_VALUES)?.join(" ").match(WORD) ?? [];
  const overlap = (names: readonly string[], known: readonly string[]) =>
    names.some((name) => known.includes(name));

  const hasSeveralParts =
    /^\s*(do|call)\b/.test(sql) ||
    (/^\s*with\b/.test(sql) && written.length > 1) ||
    overlap(called, schema.volatileFunctions) ||
    overlap(written, schema.tablesWithTriggers);
  const isRandom =
    new RegExp(RANDOM_CALL).test(sql) ||
    overlap(called, schema.randomFunctions) ||
    overlap(inserted, schema.tablesWithRandomDefaults);
  return [
    ...(hasSeveralParts ? [RUNS_ALONE] : []),
    ...(readsBesideTryLock(sql, schema) ? [FRESH_SNAPSHOT] : []),
    ...(overlap(ordered, schema.textColumns) ? [COLLATION_C] : []),
    ...(isRandom ? [ONE_SEED] : []),
    ...(overlap(sql.match(WORD) ?? [], schema.tablesWithPolicies) ? [ROW_SECURITY] : []),
  ];
};

/** Whether a statement that ended with this command tag wrote or locked more than one row. */
export const locksSeveralRows = (sql: string, tag: string): boolean =>
  Number(/ (\d+)$/.exec(tag)?.[1]) > 1 &&
  (/^(INSERT|UPDATE|DELETE|MERGE)/.test(tag) ||
    /\bfor\s+(no\s+key\s+|key\s+)?(update|share)\b|\b(update|delete|insert)\s.*\breturning\b/is.test(
      sql,
    ));

/** The collation C changes the case of ASCII letters only. `text` includes the parameters. */
export const changesCaseBeyondAscii = (text: string): boolean =>
  /\P{ASCII}/u.test(text) && /\b(lower|upper|initcap|ilike)\b|~\*/i.test(text);

const TIMEOUT = new RegExp(TIMEOUT_SETTING, "i");

/** Finds a timeout in a statement, or in the parameters of a handshake. */
export const findTimeoutSetting = (text: string): string | undefined =>
  TIMEOUT.exec(text)?.[0].replace("\0", "=");
