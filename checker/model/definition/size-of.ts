import { isScalar, type Schema } from "./schema.ts";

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
