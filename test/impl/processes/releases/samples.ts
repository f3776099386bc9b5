// Lists values of a zod type. Together they have every variant, every member of an enum, every
// optional field both present and absent, and the bounds of every number and string.
import assert from "node:assert/strict";
import type { z } from "zod";

/** Several requests in one entry of Raft. Every state machine knows this command. */
const BUNDLE = JSON.stringify([["session", [[1, { type: "$upgrade", version: 2 }]]]]);
/** A string with a pattern or a refinement must accept one of these. */
const STRINGS = ["a", "", "127.0.0.1:7001", "0000000000000001.a@0", BUNDLE];
const NUMBERS = [1, 0, -1, 0.5];
/** These stand for a type that declares no structure, such as a reply of Redis. */
const OPAQUE_VALUES = ["a", 1, null, ["a"], { status: "OK" }, { error: "ERR" }, { integer: "1" }];

/** Returns rows in which each value of each column occurs, beside the first values of the others. */
const varyEach = (columns: readonly unknown[][]): unknown[][] => {
  const first = columns.map(([value]) => value);
  return [first, ...columns.flatMap((all, i) => all.slice(1).map((value) => first.with(i, value)))];
};

const listObjects = (shape: z.core.$ZodShape, path: string): object[] => {
  const names = Object.keys(shape);
  return varyEach(names.map((name) => listSamples(shape[name], `${path}.${name}`))).map((row) =>
    Object.fromEntries(names.flatMap((name, i) => (row[i] === undefined ? [] : [[name, row[i]]]))),
  );
};

const listCandidates = (type: z.core.$ZodTypes, path: string): unknown[] => {
  const { def } = type._zod;
  const listInner = (inner: z.core.$ZodType) => listSamples(inner, path);
  switch (def.type) {
    case "string":
      return [...STRINGS, "a".repeat((type as z.ZodString).maxLength ?? 2)];
    case "number":
      return [...NUMBERS, (type as z.ZodNumber).minValue, (type as z.ZodNumber).maxValue];
    case "boolean":
      return [true, false];
    case "null":
      return [null];
    case "literal":
      return def.values;
    case "enum":
      return Object.values(def.entries);
    case "unknown":
    case "custom":
      return OPAQUE_VALUES;
    case "optional":
    case "default":
      return [...listInner(def.innerType), undefined];
    case "nullable":
      return [...listInner(def.innerType), null];
    case "readonly":
      return listInner(def.innerType);
    case "union":
      return def.options.flatMap(listInner);
    case "array":
      return [...listInner(def.element).map((item) => [item]), []];
    case "tuple":
      return varyEach(def.items.map(listInner));
    case "record": {
      const [key] = listInner(def.keyType);
      return [...listInner(def.valueType).map((value) => ({ [String(key)]: value })), {}];
    }
    case "object":
      return listObjects(def.shape, path);
    default:
      throw new Error(`${path} has the type ${def.type}. Add a case for it to listCandidates.`);
  }
};

const samplesByType = new WeakMap<object, unknown[]>();

/** `path` names the type in errors. */
export const listSamples = (type: z.core.$ZodType, path: string): unknown[] => {
  const samples =
    samplesByType.get(type) ??
    [...new Set(listCandidates(type as z.core.$ZodTypes, path))].filter(
      (value) => (type as z.ZodType).safeParse(value).success,
    );
  assert(samples.length > 0, `${path} accepts none of the values in samples.ts. Add one.`);
  samplesByType.set(type, samples);
  return samples;
};
