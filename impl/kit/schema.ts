// What a protocol's implementation declares of its words, and the types that follow from it.
import { z } from "zod";
import { redactSecrets } from "../runtime/redact.ts";

export type FieldTypes = Readonly<Record<string, z.ZodType>>;
/** Variants of a union, told apart by `type`: `{ Prepare: { key, ballot }, … }`. */
export type Variants = Readonly<Record<string, FieldTypes>>;

/** The value of such fields. Those that may be undefined may be left out. */
export type Shape<F extends FieldTypes> = {
  [K in keyof F as undefined extends z.infer<F[K]> ? never : K]: z.infer<F[K]>;
} & {
  [K in keyof F as undefined extends z.infer<F[K]> ? K : never]?: F[K] extends Exact<infer T>
    ? T
    : z.infer<F[K]>;
};

export type Member<V extends Variants, T extends keyof V> = { readonly type: T } & Shape<V[T]>;
/** A union by `type`, with one member for each name. */
export type Union<V extends Variants> = { [T in keyof V & string]: Member<V, T> }[keyof V & string];

/** Read-only all the way down. */
export type Frozen<T> = T extends object
  ? { readonly [K in keyof T]: Frozen<Exclude<T[K], undefined>> }
  : T;

/** Marks the type of a field that is there or not, but never undefined. */
export interface Exact<T> {
  readonly exact: T;
}
type FrozenField<Z> = z.ZodType<Frozen<z.infer<Z>>, z.input<Z>> &
  Exact<Frozen<Exclude<z.infer<Z>, undefined>>>;
type FrozenVariants<V> = {
  readonly [T in keyof V]: { readonly [K in keyof V[T]]: FrozenField<V[T][K]> };
};
type FrozenSchema<W> = {
  readonly [P in keyof W]: P extends "config" ? W[P] : FrozenVariants<W[P]>;
};

/** As `schema`, but handlers get `Frozen` values: for a protocol that `shares` them. */
export const frozenSchema = <const W extends Schema>(words: W): FrozenSchema<W> =>
  words as FrozenSchema<W>;

/**
 * All that nodes say, keep, are asked and answer. Types, the checks of everything that comes from outside, the wire format, and the
 * flags of the command line follow from it.
 */
export interface Schema {
  /** `nodes`, the cluster's members, is always there. Give all others a default. */
  readonly config: FieldTypes;
  /** Between nodes. */
  readonly messages: Variants;
  /** In the log. */
  readonly records: Variants;
  /** What clients ask for. */
  readonly commands: Variants;
  readonly results: Variants;
  /** A timer that is set again starts anew; timers with other fields are others. */
  readonly timers: Variants;
}

/** A message, record, command, result or timer, where its protocol's types do not matter. */
export interface Tagged {
  readonly type: string;
}

/** Declares a schema, with its names and types kept as they are written. */
export const schema = <const W extends Schema>(words: W): W => words;

/** Checks a value from outside against any of the variants. */
export const unionOf = (
  variants: Variants,
  object: (fields: FieldTypes) => z.ZodObject = z.strictObject,
): z.ZodType<Tagged> => {
  const each = Object.entries(variants).map(([type, fields]) =>
    object({ type: z.literal(type), ...fields }),
  );
  return z.discriminatedUnion(
    "type",
    each as unknown as [(typeof each)[0]],
  ) as unknown as z.ZodType<Tagged>;
};

/** The same as code of its own, for what a server or client checks all the time. */
export const compiledUnionOf = (variants: Variants): z.ZodType<Tagged> =>
  z.compile(unionOf(variants));

/** Faults that are told, and characters of a value that are shown. */
const [MAX_ISSUES, MAX_PREVIEW_LENGTH] = [10, 40];

/** Enough to find the end of a password that starts among the characters that are shown. */
const MAX_REDACTED_LENGTH = 1_000;

/** What is wrong with a value, in a line: `lease: Too small: expected number to be >=1 (got 0)`. */
export const formatIssues = ({ issues }: z.ZodError, given?: unknown): string => {
  const textOf = ({ path, message }: z.core.$ZodIssue): string => {
    if (path.length === 0) return message;
    const value = path.reduce((part: unknown, name) => Object(part)[name], given);
    return `${path.join(".")}: ${message}${value === undefined ? "" : ` (got ${previewValue(value)})`}`;
  };
  return [
    ...issues.slice(0, MAX_ISSUES).map(textOf),
    ...(issues.length > MAX_ISSUES ? [`${issues.length - MAX_ISSUES} more`] : []),
  ].join("; ");
};

const previewValue = (value: unknown): string => {
  if (Array.isArray(value)) return `a list of ${value.length}`;
  if (typeof value !== "string") return value === Object(value) ? "an object" : String(value);
  const start = JSON.stringify(
    redactSecrets(value.slice(0, MAX_REDACTED_LENGTH)).slice(0, MAX_PREVIEW_LENGTH),
  );
  return value.length > MAX_PREVIEW_LENGTH ? `${start}…, ${value.length} characters` : start;
};
