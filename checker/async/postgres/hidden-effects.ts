// Finds the SQL that can do more than its locks show. Words are matched wherever they stand, so this
// errs on the side of finding too much, which only costs schedules.

import type { Backend } from "./backend.ts";
import { cacheBySql, type Definitions, listWords } from "./definitions.ts";

const HIDING_TEXT = new RegExp(
  [
    // A handler rolls its block back, and that releases the block's locks.
    String.raw`(?<!\braise[ \t]+)\bexception\b`,
    // Dynamic SQL can be anything.
    String.raw`\bexecute\b(?!\s+(function|procedure)\b)`,
    // Serializable transactions affect each other even by reading.
    String.raw`\b(notify|listen|serializable)\b`,
    String.raw`\bcreate\s+extension\b|\blanguage\s+['"]?(c|internal|pl(?!pgsql)\w+)\b`,
  ].join("|"),
  "i",
);

/** Transaction ids are given out in order, so they reveal the order of writes to different tables. */
const TRANSACTION_ID =
  /\b(xmin|xmax|txid_\w+|pg_(current_)?xact_\w+|pg_\w*snapshot\w*|transaction\s+snapshot)\b/i;
/** Later transactions may be serializable without saying so. */
const DEFAULT_ISOLATION = /default_transaction_isolation|\bcharacteristics\b[^;]*\bserializable\b/i;
/** The definition of a function starts with a CREATE of its own. */
const DDL = /(?<!^)\b(create|alter)\b/i;

/** These are volatile, but they either take a lock or concern only their own session. */
const HARMLESS_FUNCTIONS = `nextval currval lastval setval set_config clock_timestamp timeofday
  random random_normal setseed gen_random_uuid uuidv4 uuidv7 array_sample array_shuffle`;

/** The functions that may look at the server, and whose bodies are not among the definitions. */
const HIDING_FUNCTIONS_SQL = `
  select distinct proname from pg_proc p join pg_language l on l.oid = prolang
  where (lanname not in ('sql', 'plpgsql') or p.oid < 16384) and prokind = 'f'
    and provolatile <> 'i' and (provolatile = 'v' or proname ^@ 'pg_' or p.oid >= 16384)
    and 'internal'::regtype <> all(proargtypes::oid[])`;

/** A statement can reach these without naming them: through operators, casts, aggregates or domains. */
const UNNAMED_CODE_SQL = `
  select proname::text from pg_proc p join pg_depend on (refclassid, refobjid) = ('pg_proc'::regclass, p.oid)
    where p.oid >= 16384 and (probin is null or provolatile = 'v')
      and (classid in ('pg_operator'::regclass, 'pg_cast'::regclass, 'pg_amproc'::regclass)
        or (classid = 'pg_proc'::regclass and objid in (select aggfnoid::oid from pg_aggregate)))
  union select pg_get_expr(typdefaultbin, 0) from pg_type where oid >= 16384 and typdefaultbin is not null
  union select pg_get_constraintdef(oid) from pg_constraint where oid >= 16384 and contypid <> 0`;

const concernsOtherSteps = (sql: string): boolean =>
  TRANSACTION_ID.test(sql) || DEFAULT_ISOLATION.test(sql);

export class HiddenEffects {
  /** Whether no steps commute, whichever statements they run. */
  readonly schemaNeedsTotalOrder: boolean;

  private constructor(
    private readonly definitions: Definitions,
    private readonly hidingFunctions: ReadonlySet<string>,
    unnamedCode: string,
  ) {
    this.schemaNeedsTotalOrder =
      this.mayHide(unnamedCode) || definitions.all.some(({ body }) => concernsOtherSteps(body));
  }

  /** Runs after SEAL_SQL. */
  static async read(backend: Backend, definitions: Definitions): Promise<HiddenEffects> {
    const names = new Set(listWords((await backend.query(HIDING_FUNCTIONS_SQL)).join(" ")));
    for (const name of listWords(HARMLESS_FUNCTIONS)) names.delete(name);
    const unnamedCode = (await backend.query(UNNAMED_CODE_SQL)).join("\n");
    return new HiddenEffects(definitions, names, unnamedCode);
  }

  /** Whether a statement, or the use of a table, can do more than its locks show. */
  readonly mayHide: (sqlOrTable: string) => boolean = cacheBySql((sql) =>
    [sql, ...this.listBodies(sql)].some(
      (text) =>
        HIDING_TEXT.test(text) || listWords(text).some((word) => this.hidingFunctions.has(word)),
    ),
  );

  /** Whether the SQL can reveal the order of earlier steps, or hide the effects of later ones. */
  readonly needsTotalOrder: (sql: string) => boolean = cacheBySql(
    (sql) => concernsOtherSteps(sql) || this.mayDefineHiding(sql),
  );

  /** The definitions are those of the schema, so they lack whatever a schedule creates. */
  private mayDefineHiding(sql: string): boolean {
    return [` ${sql}`, ...this.listBodies(sql)].some((text) => DDL.test(text)) && this.mayHide(sql);
  }

  private listBodies(sql: string): string[] {
    return this.definitions.listReached(sql).map(({ body }) => body);
  }
}
