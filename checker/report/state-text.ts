// Formats a state, and the changes between two states, as lines of text.
import type { Fields } from "../../specs/language/type.ts";
import { asSchema, type Schema } from "../model/schema/schema.ts";
import type { Json } from "../result.ts";
import {
  findCommonValue,
  formatValue,
  getElementSchema,
  getFieldSchema,
  isList,
  isObject,
  isSameValue,
} from "./value-text.ts";

export type JsonState = { readonly [variable: string]: Json };

/** Formats a full state. A value that all keys of a map share is printed once, as `name[each]`. */
export const formatState = (state: JsonState, fields: Fields | undefined): string[] =>
  Object.entries(state).flatMap(([variable, value]) =>
    formatVariable(variable, value, getVariableSchema(fields, variable)),
  );

/** Returns the type of a variable, if the spec is available. */
export const getVariableSchema = (
  fields: Fields | undefined,
  variable: string,
): Schema | undefined =>
  fields?.[variable] === undefined ? undefined : asSchema(fields[variable]);

const formatVariable = (path: string, value: Json, schema: Schema | undefined): string[] => {
  if (schema?.kind === "map" && isObject(value)) {
    const shared = findCommonValue(Object.values(value));
    if (shared !== undefined) return formatVariable(`${path}[each]`, shared, schema.values);
    return Object.entries(value).flatMap(([key, child]) =>
      formatVariable(`${path}[${key}]`, child, schema.values),
    );
  }
  if ((schema?.kind === "record" || schema?.kind === "ghost") && isObject(value)) {
    const line = Object.entries(value).map(
      ([name, child]) => `${name}=${formatValue(child, schema.fields[name])}`,
    );
    return [`${path}: ${line.join(" ")}`];
  }
  return [`${path}: ${formatValue(value, schema)}`];
};

/**
 * Formats only the changes, by path: `rm[rm1].state: working -> prepared` or `messages: +
 * Prepared(rm1)`.
 */
export const formatStateChanges = (
  before: JsonState,
  after: JsonState,
  fields: Fields | undefined,
): string[] =>
  [...new Set([...Object.keys(before), ...Object.keys(after)])].flatMap((variable) =>
    formatChanges(variable, before[variable], after[variable], getVariableSchema(fields, variable)),
  );

const formatChanges = (
  path: string,
  before: Json | undefined,
  after: Json | undefined,
  schema: Schema | undefined,
): string[] => {
  if (isSameValue(before, after)) return [];
  if (before === undefined || after === undefined)
    return [
      `${path}: ${formatOptionalValue(before, schema)} -> ${formatOptionalValue(after, schema)}`,
    ];
  if (isObject(before) && isObject(after) && isNested(schema, before))
    return formatNestedChanges(path, before, after, schema);
  if (isList(before) && isList(after)) return formatCollectionChanges(path, before, after, schema);
  return [`${path}: ${formatValue(before, schema)} -> ${formatValue(after, schema)}`];
};

const formatOptionalValue = (value: Json | undefined, schema: Schema | undefined) =>
  value === undefined ? "absent" : formatValue(value, schema);

/**
 * Whether to compare a value field by field. Without a type, any object but a message counts as a
 * record.
 */
const isNested = (schema: Schema | undefined, value: JsonState): boolean =>
  schema === undefined
    ? typeof value.type !== "string"
    : schema.kind === "map" || schema.kind === "record" || schema.kind === "ghost";

const formatNestedChanges = (
  path: string,
  before: JsonState,
  after: JsonState,
  schema: Schema | undefined,
): string[] =>
  [...new Set([...Object.keys(before), ...Object.keys(after)])].flatMap((name) =>
    schema?.kind === "map"
      ? formatChanges(`${path}[${name}]`, before[name], after[name], schema.values)
      : formatChanges(`${path}.${name}`, before[name], after[name], getFieldSchema(schema, name)),
  );

const formatCollectionChanges = (
  path: string,
  before: readonly Json[],
  after: readonly Json[],
  schema: Schema | undefined,
): string[] => {
  if (schema?.kind === "set" || schema?.kind === "network") {
    const element = getElementSchema(schema);
    // A sign before a number would look like arithmetic.
    const hasNumbers = [...before, ...after].some((value) => typeof value === "number");
    const [minus, plus] = hasNumbers ? ["removed", "added"] : ["-", "+"];
    const removed = subtractMultiset(before, after).map(
      (value) => `${path}: ${minus} ${formatValue(value, element)}`,
    );
    return [
      ...removed,
      ...subtractMultiset(after, before).map(
        (value) => `${path}: ${plus} ${formatValue(value, element)}`,
      ),
    ];
  }
  const whole = `${path}: ${formatValue(before, schema)} -> ${formatValue(after, schema)}`;
  return whole.length <= 100 || schema?.kind !== "list"
    ? [whole]
    : formatListChanges(path, before, after, schema.of);
};

/** Each element of `others` removes one equal element of `values`. */
const subtractMultiset = (values: readonly Json[], others: readonly Json[]): Json[] => {
  const counts = new Map<string, number>();
  for (const other of others)
    counts.set(JSON.stringify(other), (counts.get(JSON.stringify(other)) ?? 0) + 1);
  return values.filter((value) => {
    const copies = counts.get(JSON.stringify(value)) ?? 0;
    counts.set(JSON.stringify(value), copies - 1);
    return copies <= 0;
  });
};

/** Formats the changes of a long list index by index. */
const formatListChanges = (
  path: string,
  before: readonly Json[],
  after: readonly Json[],
  element: Schema,
): string[] =>
  Array.from({ length: Math.max(before.length, after.length) }, (_, i) => i).flatMap((i) => {
    if (i >= before.length) return [`${path}: + [${i}] ${formatValue(after[i], element)}`];
    if (i >= after.length) return [`${path}: - [${i}] ${formatValue(before[i], element)}`];
    return formatChanges(`${path}[${i}]`, before[i], after[i], element);
  });
