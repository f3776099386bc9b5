// What users write: tables, and where their fragments are stored.
import { z } from "zod";
import { formatIssues } from "../../kit/schema.ts";
import { QueryError } from "./query-error.ts";

const nameSchema = z
  .string()
  .regex(
    /^[a-z_][a-z0-9_]{0,39}$/,
    "a name has up to 40 lower-case letters, digits and _, and starts with no digit",
  );
const siteSchema = z
  .string()
  .regex(/^[\w-]{1,40}$/, "the name of a site has up to 40 letters, digits, - and _");
const typeSchema = z
  .string()
  .regex(/^[a-zA-Z][\w ]*(\(\d+(, *\d+)?\))?[\w ]*(\[\])?$/, "expected a type of PostgreSQL");

const fragmentSchema = z.strictObject({
  site: siteSchema,
  /** The rows of a horizontal fragment, as a condition in SQL. The default is all rows. */
  where: z.string().optional(),
  /** The columns of a vertical fragment. Each fragment has the key as well. The default is all columns. */
  columns: z.array(nameSchema).min(1).optional(),
  /** The fraction of the rows, for tables of which only the size is known. */
  share: z.number().min(0).max(1).optional(),
});

const tableSchema = z.strictObject({
  columns: z.record(nameSchema, typeSchema),
  key: z.union([nameSchema, z.array(nameSchema).min(1)]),
  /** Where the table is stored, if it is not divided. */
  site: siteSchema.optional(),
  fragments: z
    .union([
      z.array(fragmentSchema).min(1),
      /** Each row is stored with the row of another table that its column refers to. */
      z.strictObject({ like: nameSchema, by: nameSchema }),
    ])
    .optional(),
  /** The rows, or a file with them: CSV with a header, or a JSON array of objects. */
  rows: z.union([z.string(), z.array(z.record(z.string(), z.unknown()))]).optional(),
  /** The order of day, month and year in dates such as 04.03.2024. Without it, an ambiguous date is an error. */
  dateOrder: z.enum(["DMY", "MDY", "YMD"]).optional(),
  /** The character before the fraction of a number that is written as text. The default is the point. */
  decimalSeparator: z.enum([".", ","]).optional(),
  /** Instead of rows: how large the table is. Such tables can be planned for, and not read. */
  size: z
    .strictObject({
      rows: z.number().int().min(0),
      /** The average size of a value in bytes. */
      bytes: z.record(nameSchema, z.number().min(0)).optional(),
      /** The number of different values. */
      distinct: z.record(nameSchema, z.number().int().min(1)).optional(),
    })
    .optional(),
});

const fileSchema = z.strictObject({ tables: z.record(nameSchema, tableSchema) });

/** Tables and their fragments, as they are declared in a file or a program. */
export type TablesFile = z.input<typeof fileSchema>;
export type DeclaredTable = TablesFile["tables"][string];

export const parseTablesFile = (value: unknown): TablesFile => {
  const read = fileSchema.safeParse(value);
  if (read.success) return read.data;
  throw new QueryError(`the tables are not declared correctly: ${formatIssues(read.error)}`);
};
