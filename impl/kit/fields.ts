// Common field types for schemas. They are ordinary zod types.
import { z } from "zod";

/** A string of at most `maxLength` characters. */
export const text = (maxLength: number): z.ZodString => z.string().max(maxLength);
/** A non-empty string of at most `maxLength` characters. */
export const name = (maxLength = 256): z.ZodString => z.string().min(1).max(maxLength);
/** A whole number, 0 or more. */
export const natural: z.ZodInt = z.int().min(0);
/** The name of a node. */
export const node: z.ZodString = name();

/**
 * A setting for a timer: a `[min, max]` interval in milliseconds, with this default. The delay is
 * drawn from the interval, which keeps nodes from acting in lockstep.
 */
export const interval = (
  minMs: number,
  maxMs: number,
): z.ZodDefault<z.ZodTuple<[z.ZodInt, z.ZodInt], null>> =>
  z
    .tuple([z.int().min(1), z.int().min(1)])
    .refine(([from, to]) => from <= to, "expected the shorter time first")
    .default([minMs, maxMs]);

/** Creates an object without a prototype, which is safe for user keys such as `constructor`. */
export const dictionary = <T>(): Record<string, T> => Object.create(null) as Record<string, T>;

/** zod, for other field types such as `z.boolean()` or `z.array(name())`. */
export { z };
