import { createRecordInterner, internArray } from "../../../../../specs/language/intern.ts";
import { indexInDomain } from "../../../../model/schema/domain-index.ts";
import { isScalar, type ScalarSchema, type Schema } from "../../../../model/schema/schema.ts";
import { type Codec, createNarrowCodec } from "./codec.ts";
import { createListCodec } from "./list-codec.ts";
import { createProductCodec } from "./product-codec.ts";
import { createUnionCodec } from "./variants-codec.ts";

const isIndex = (value: unknown, size: number) => (value as number) >>> 0 === value && value < size;

const isObject = (value: unknown) => typeof value === "object" && value !== null;

const createScalarRanker = (schema: ScalarSchema): ((value: unknown) => number) => {
  const { values } = schema;
  if (values.every((value, i) => value === i))
    return (value) => (isIndex(value, values.length) ? (value as number) : -1);
  // A subset or an optional record may be given as a literal.
  if (values.some(isObject)) return (value) => indexInDomain(schema, value);
  const ranks = new Map(values.map((value, i) => [value, i]));
  return (value) => ranks.get(value) ?? -1;
};

/** The codec of a type of values; undefined of what changes in place. */
export const createCodec = (schema: Schema): Codec | undefined => {
  if (isScalar(schema))
    return createNarrowCodec(
      schema.values.length,
      createScalarRanker(schema),
      (rank) => schema.values[rank],
    );
  switch (schema.kind) {
    case "tuple": {
      const items = schema.items.map(createCodec);
      return items.every((item) => item !== undefined)
        ? createProductCodec(items, Object.keys(items), true, internArray)
        : undefined;
    }
    case "record": {
      const fields = Object.values(schema.fields).map(createCodec);
      const names = Object.keys(schema.fields);
      return fields.every((f) => f !== undefined)
        ? createProductCodec(fields, names, false, createRecordInterner(names))
        : undefined;
    }
    case "variants":
      return createUnionCodec(schema.shapes, createCodec);
    case "list": {
      const of = createCodec(schema.of);
      return of && createListCodec(of, schema.atMost);
    }
    default:
      return undefined;
  }
};
