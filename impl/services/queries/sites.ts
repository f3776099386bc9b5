// Sites with a real database each. All are schemas of one embedded PostgreSQL, and each statement sees the tables of its own site alone.
import type { PGlite, Transaction } from "@electric-sql/pglite";
import { QuoteUtils } from "pgsql-deparser";
import { QueryError } from "./query-error.ts";

/** What statements need of PGlite, and of a transaction in it. */
export type Sql = Pick<Transaction, "query" | "exec">;

/** The package is not installed with this one: it is large, and only queries need it. */
export const openDatabase = async (): Promise<PGlite> => {
  const { PGlite } = await import("@electric-sql/pglite").catch((cause) => {
    throw new QueryError(
      "queries need an embedded database, which is not installed: npm install @electric-sql/pglite",
      {
        cause,
      },
    );
  });
  return PGlite.create();
};

/** Quotes a name if it needs it, as keywords such as `user` and `order` do. */
export const quoteName = (name: string): string => QuoteUtils.quoteIdentifier(name);
export const quoteNames = (names: readonly string[]): string => names.map(quoteName).join(", ");

/** The schema with all tables, which are empty once their rows are in the fragments. Queries are checked against it. */
export const GLOBAL_SCHEMA = "quorate:tables";
export const getSiteSchema = (site: string): string => `quorate:site:${site}`;

/** Statements that follow see the tables of one schema. */
export const useSchema = async (sql: Sql, schema: string): Promise<void> => {
  await sql.exec(`set search_path to "${schema}"`);
};

/** Reads a table as it would go over the network: the text format of COPY. */
export const copyOut = async (sql: Sql, select: string): Promise<Blob> => {
  const { blob } = await sql.query(`copy (${select}) to '/dev/blob'`);
  return blob ?? new Blob([]);
};

export const copyIn = async (sql: Sql, table: string, blob: Blob): Promise<void> => {
  if (blob.size > 0) await sql.query(`copy ${quoteName(table)} from '/dev/blob'`, [], { blob });
};
