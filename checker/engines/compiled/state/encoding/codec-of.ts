import { createRecordInterner, internArray } from "../../../../../specs/language/intern.ts";
import { indexInDomain } from "../../../../model/definition/positions.ts";
import { isScalar, type ScalarSchema, type Schema } from "../../../../model/definition/schema.ts";
import { type Codec, narrow } from "./codec.ts";
import { listCodec } from "./list-codec.ts";
import { productCodec } from "./product-codec.ts";
import { variantsCodec } from "./variants-codec.ts";

const isIndex = (value: unknown, size: number) => (value as number) >>> 0 === value && value < size;

const isObject = (value: unknown) => typeof value === "object" && value !== null;

const rankOfScalar = (schema: ScalarSchema): ((value: unknown) => number) => {
  const { values } = schema;
  if (values.every((value, i) => value === i))
    return (value) => (isIndex(value, values.length) ? (value as number) : -1);
  // A subset or an optional record may be given as a literal.
  if (values.some(isObject)) return (value) => indexInDomain(schema, value);
  const ranks = new Map(values.map((value, i) => [value, i]));
  return (value) => ranks.get(value) ?? -1;
};

/** The codec of a type of values; undefined of what changes in place. */
export const codecOf = (schema: Schema): Codec | undefined => {
  if (isScalar(schema))
    return narrow(schema.values.length, rankOfScalar(schema), (rank) => schema.values[rank]);
  switch (schema.kind) {
    case "tuple": {
      const items = schema.items.map(codecOf);
      return items.every((item) => item !== undefined)
        ? productCodec(items, Object.keys(items), true, internArray)
        : undefined;
    }
    case "record": {
      const fields = Object.values(schema.fields).map(codecOf);
      const names = Object.keys(schema.fields);
      return fields.every((f) => f !== undefined)
        ? productCodec(fields, names, false, createRecordInterner(names))
        : undefined;
    }
    case "variants":
      return variantsCodec(schema.shapes, codecOf);
    case "list": {
      const of = codecOf(schema.of);
      return of && listCodec(of, schema.atMost);
    }
    default:
      return undefined;
  }
};
