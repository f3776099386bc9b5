import type { AnyType } from "../../../specs/language/type.ts";
import { memoizeByObject } from "./memoize.ts";

// The types of the language as the checker walks them: loose inside, since the exact faces are the author's.

type Named<T> = Readonly<Record<string, T>>;

/** Scalars and other values that are enumerated: `values` stand in the declared order. */
export interface ScalarSchema {
  readonly kind: "ids" | "oneOf" | "range" | "boolean" | "optional" | "subsets" | "listed";
  readonly title: string;
  readonly values: readonly unknown[];
  /** Of an optional: what it holds. Of subsets: the domain beneath. */
  readonly of?: Schema;
}
export interface TupleSchema {
  readonly kind: "tuple";
  readonly items: readonly Schema[];
}
export interface VariantsSchema {
  readonly kind: "variants";
  readonly shapes: Named<Named<Schema>>;
}
export interface RecordSchema {
  readonly kind: "record" | "ghost";
  readonly fields: Named<Schema>;
}
export interface ListSchema {
  readonly kind: "list";
  readonly of: Schema;
  readonly atMost: number;
}
export interface SetSchema {
  readonly kind: "set";
  readonly title: string;
  readonly of: Schema;
  readonly atMost?: number;
}
export interface MapSchema {
  readonly kind: "map";
  readonly keys: ScalarSchema;
  readonly values: Schema;
}
export interface NetworkSchema {
  readonly kind: "network";
  readonly title: string;
  readonly discipline: "sent" | "unordered" | "ordered";
  /** Fields by message type, `from` and `to` first where the network carries envelopes. */
  readonly shapes: Named<Named<Schema>>;
  readonly between?: ScalarSchema;
  /** Undefined of sent messages that are kept as a bit each. */
  readonly atMost?: number;
  readonly whenFull?: "error" | "loseNewest";
}
export type Schema =
  | ScalarSchema
  | TupleSchema
  | VariantsSchema
  | RecordSchema
  | ListSchema
  | SetSchema
  | MapSchema
  | NetworkSchema;

/** The one cast: every type that the language makes has its schema's members. */
export const asSchema = (type: AnyType): Schema => type as unknown as Schema;

export const isScalar = (schema: Schema): schema is ScalarSchema =>
  "values" in schema && schema.kind !== "map";

/** Whether maps over these keys are arrays: the keys are 0, 1, 2, ... */
export const isDense = (keys: ScalarSchema): boolean => keys.values.every((key, i) => key === i);

// biome-ignore lint/suspicious/noExplicitAny: states and arguments are typed where specs are written.
export type Untyped = any;

/** The schema of the messages that a network carries. */
export const getMessageSchema = memoizeByObject(
  ({ shapes }: NetworkSchema): VariantsSchema => ({ kind: "variants", shapes }),
);

/** The types that this one is made of. */
export const listChildSchemas = (schema: Schema): readonly Schema[] => {
  if (isScalar(schema)) return schema.of === undefined ? [] : [schema.of];
  switch (schema.kind) {
    case "tuple":
      return schema.items;
    case "list":
    case "set":
      return [schema.of];
    case "record":
    case "ghost":
      return Object.values(schema.fields);
    case "variants":
      return Object.values(schema.shapes).flatMap((fields) => Object.values(fields));
    case "network": {
      const fields = Object.values(schema.shapes).flatMap((shape) => Object.values(shape));
      return schema.between ? [schema.between, ...fields] : fields;
    }
    case "map":
      return [schema.keys, schema.values];
  }
};

const usesDomainCache = new WeakMap<ScalarSchema, WeakMap<Schema, boolean>>();

/** Whether what is of this type can hold values of the domain, be led to by them, or hold what is made of them. */
export const usesDomain = (schema: Schema, domain: ScalarSchema): boolean => {
  if (!usesDomainCache.has(domain)) usesDomainCache.set(domain, new WeakMap());
  const ofDomain = usesDomainCache.get(domain)!;
  const answer =
    ofDomain.get(schema) ??
    (schema === domain || listChildSchemas(schema).some((part) => usesDomain(part, domain)));
  ofDomain.set(schema, answer);
  return answer;
};

const countCombinations = (schemas: readonly Schema[]): number =>
  schemas.reduce((size, schema) => size * countValues(schema), 1);
const sum = (sizes: readonly number[]): number => sizes.reduce((total, size) => total + size, 0);

/** How many values a schema has, as far as a number can tell. */
export const countValues = (schema: Schema): number => {
  if (isScalar(schema)) return schema.values.length;
  switch (schema.kind) {
    case "tuple":
      return countCombinations(schema.items);
    case "record":
    case "ghost":
      return countCombinations(Object.values(schema.fields));
    case "variants":
    case "network":
      return sum(
        Object.values(schema.shapes).map((fields) => countCombinations(Object.values(fields))),
      );
    case "list":
      return sum(
        Array.from({ length: schema.atMost + 1 }, (_, length) => countValues(schema.of) ** length),
      );
    case "set":
      return 2 ** countValues(schema.of);
    case "map":
      return countValues(schema.values) ** schema.keys.values.length;
  }
};
