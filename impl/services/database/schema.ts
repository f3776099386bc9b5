// Fields that the database's shards and its directory have in common.
import { z } from "zod";
import { natural, text } from "../../kit/fields.ts";

export const key: z.ZodString = text(1_024);
export const value: z.ZodNullable<z.ZodString> = text(65_536).nullable();
/** Keys from `from` up to `until`, which is a key or just after one. */
export const span = { from: text(1_025), until: text(1_025).nullable() };
export const epoch: z.ZodInt = natural;

/**
 * The name of a transaction: when it was first tried, something that no other has, and the number of the shard that decides whether it
 * commits. So names are in the order of age, and whoever meets a transaction knows whom to ask about it.
 */
export const transaction: z.ZodString = z
  .string()
  .max(128)
  .regex(/^\d{16}\.[\w-]+@\d+$/);

export const formatTransactionName = (since: number, unique: string, home: number): string =>
  `${String(Math.max(0, Math.floor(since))).padStart(16, "0")}.${unique}@${home}`;

export const getHomeShard = (name: string): number => Number(name.slice(name.lastIndexOf("@") + 1));

export const row = z.object({ key, value });
export type KeyValue = z.infer<typeof row>;
