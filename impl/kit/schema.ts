// The schema of a protocol, the TypeScript types that follow from it, and its validation.
import { z } from "zod";
import { redactSecrets } from "../runtime/redact.ts";

/** The zod type of each field of an object. */
export type FieldTypes = Readonly<Record<string, z.ZodType>>;
/** The variants of a union discriminated by `type`, such as `{ Prepare: { key, ballot }, … }`. */
export type Variants = Readonly<Record<string, FieldTypes>>;

/** The type of an object with these fields. Fields that allow undefined are optional. */
export type Shape<F extends FieldTypes> = {
  [K in keyof F as undefined extends z.infer<F[K]> ? never : K]: z.infer<F[K]>;
} & {
  [K in keyof F as undefined extends z.infer<F[K]> ? K : never]?: F[K] extends Exact<infer T>
    ? T
    : z.infer<F[K]>;
};

export type Member<V extends Variants, T extends keyof V> = { readonly type: T } & Shape<V[T]>;
/** The union of all variants, discriminated by `type`. */
export type Union<V extends Variants> = { [T in keyof V & string]: Member<V, T> }[keyof V & string];

/** Read-only all the way down. */
export type Frozen<T> = T extends object
  ? { readonly [K in keyof T]: Frozen<Exclude<T[K], undefined>> }
  : T;

/** Marks an optional field that is either absent or set, but never undefined. */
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

/** Like `schema`, but handlers get `Frozen` values. Use it for a protocol that sets `shares`. */
export const frozenSchema = <const W extends Schema>(declaration: W): FrozenSchema<W> =>
  declaration as FrozenSchema<W>;

/**
 * Declares all data that a protocol exchanges or stores. Its TypeScript types, input validation,
 * wire format and command-line flags are all derived from this.
 */
export interface Schema {
  /** The settings. Give each a default. `nodes`, the list of members, is added automatically. */
  readonly config: FieldTypes;
  /** The messages between nodes. */
  readonly messages: Variants;
  /** The records of a node's log. */
  readonly records: Variants;
  /** The commands that clients send. */
  readonly commands: Variants;
  /** The results that clients receive. */
  readonly results: Variants;
  /** The timers. Setting one again restarts it, and timers with different fields are separate. */
  readonly timers: Variants;
}

/** Any message, record, command, result or timer. */
export interface Tagged {
  readonly type: string;
}

/** Declares a protocol's schema, preserving its literal names and types for inference. */
export const schema = <const W extends Schema>(declaration: W): W => declaration;

/** Builds a zod type that accepts any of the variants. */
export const unionOf = (
  variants: Variants,
  object: (fields: FieldTypes) => z.ZodObject = z.strictObject,
): z.ZodType<Tagged> => {
  const options = Object.entries(variants).map(([type, fields]) =>
    object({ type: z.literal(type), ...fields }),
  );
  return z.discriminatedUnion(
    "type",
    options as unknown as [(typeof options)[0]],
  ) as unknown as z.ZodType<Tagged>;
};

/** All clients and nodes of a protocol share one, because compiling it takes milliseconds. */
const compiledUnions = new WeakMap<Variants, z.ZodType<Tagged>>();

/** Like `unionOf`, but compiled to code, for checks on a hot path. */
export const compiledUnionOf = (variants: Variants): z.ZodType<Tagged> => {
  const union = compiledUnions.get(variants) ?? z.compile(unionOf(variants));
  compiledUnions.set(variants, union);
  return union;
};

/** The number of issues that an error message lists. */
const MAX_ISSUES = 10;
/** The number of characters of a value that an error message shows. */
const MAX_PREVIEW_LENGTH = 40;

/** Enough to find the end of a password that starts among the characters that are shown. */
const MAX_REDACTED_LENGTH = 1_000;

/** Formats issues in one line, such as `lease: Too small: expected number to be >=1 (got 0)`. */
export const formatIssues = ({ issues }: z.ZodError, input?: unknown): string => {
  const formatIssue = ({ path, message }: z.core.$ZodIssue): string => {
    if (path.length === 0) return message;
    const value = path.reduce((part: unknown, name) => Object(part)[name], input);
    return `${path.join(".")}: ${message}${value === undefined ? "" : ` (got ${previewValue(value)})`}`;
  };
  return [
    ...issues.slice(0, MAX_ISSUES).map(formatIssue),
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
