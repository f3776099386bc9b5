// Fields that many protocols have.
import { z } from "zod";

export const text = (most: number): z.ZodString => z.string().max(most);
/** A name that is not empty. */
export const name = (most = 256): z.ZodString => z.string().min(1).max(most);
export const natural: z.ZodInt = z.int().min(0);
export const node: z.ZodString = name();

/** Milliseconds: a time drawn from the interval, which keeps nodes from acting in step. */
export const interval = (
  least: number,
  most: number,
): z.ZodDefault<z.ZodTuple<[z.ZodInt, z.ZodInt], null>> =>
  z
    .tuple([z.int().min(1), z.int().min(1)])
    .refine(([from, to]) => from <= to, "expected the shorter time first")
    .default([least, most]);

/** A record for names from outside: a client may call its key `constructor`, which `{}` has already. */
export const dictionary = <T>(): Record<string, T> => Object.create(null) as Record<string, T>;

/** For fields of one's own: `z.boolean()`, `z.array(name())`. */
export { z };
