// Simulates the sites. Each is a schema of one embedded PostgreSQL (PGlite), and a statement sees
// only the tables of its own site.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import type { PGlite, Transaction } from "@electric-sql/pglite";
import { QuoteUtils } from "pgsql-deparser";
import { QueryError } from "./query-error.ts";

/** The methods that PGlite and its transactions have in common. */
export type Sql = Pick<Transaction, "query" | "exec">;

/** package.json accepts any version, so that Quorate installs beside an older one. */
export const MIN_PGLITE_VERSION = "0.3.0";

/** Returns undefined if there is no package.json to read, as in a bundle. */
const findPGliteVersion = (): string | undefined => {
  try {
    // The package does not export its package.json, which is one folder above its entry.
    const entry = createRequire(import.meta.url).resolve("@electric-sql/pglite");
    return JSON.parse(readFileSync(join(entry, "../../package.json"), "utf8")).version;
  } catch {
    return undefined;
  }
};

/**
 * Loads PGlite on demand. It is an optional dependency, because it is large and only queries need
 * it.
 */
export const openDatabase = async (): Promise<PGlite> => {
  const { PGlite } = await import("@electric-sql/pglite").catch((cause) => {
    throw new QueryError(
      "queries need an embedded database, which is not installed. Add the package @electric-sql/pglite to your project.",
      {
        cause,
      },
    );
  });
  try {
    return await PGlite.create();
  } catch (cause) {
    const version = findPGliteVersion() ?? MIN_PGLITE_VERSION;
    if (version.localeCompare(MIN_PGLITE_VERSION, "en", { numeric: true }) >= 0) throw cause;
    throw new QueryError(
      `queries need @electric-sql/pglite ${MIN_PGLITE_VERSION} or later, but ${version} is installed. Upgrade that package.`,
      { cause },
    );
  }
};

/** Quotes a name if it needs it, as keywords such as `user` and `order` do. */
export const quoteName = (name: string): string => QuoteUtils.quoteIdentifier(name);
export const quoteNames = (names: readonly string[]): string => names.map(quoteName).join(", ");

/**
 * The schema with the unfragmented tables, for checking queries. They are emptied once their rows
 * are in the fragments.
 */
export const GLOBAL_SCHEMA = "quorate:tables";
export const getSiteSchema = (site: string): string => `quorate:site:${site}`;

/** Makes the following statements see only the tables of this schema. */
export const useSchema = async (sql: Sql, schema: string): Promise<void> => {
  await sql.exec(`set search_path to "${schema}"`);
};

/** Exports a query's rows in COPY's text format, which stands for the bytes on the network. */
export const copyOut = async (sql: Sql, select: string): Promise<Blob> => {
  const { blob } = await sql.query(`copy (${select}) to '/dev/blob'`);
  return blob ?? new Blob([]);
};

export const copyIn = async (sql: Sql, table: string, blob: Blob): Promise<void> => {
  if (blob.size > 0) await sql.query(`copy ${quoteName(table)} from '/dev/blob'`, [], { blob });
};
