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

/** A whole state, a line or few a variable: what all processes have in common is said once. */
export const formatState = (state: JsonState, fields: Fields | undefined): string[] =>
  Object.entries(state).flatMap(([variable, value]) =>
    formatVariable(variable, value, getVariableSchema(fields, variable)),
  );

/** The type of a variable, where the spec is at hand. */
export const getVariableSchema = (
  fields: Fields | undefined,
  variable: string,
): Schema | undefined =>
  fields?.[variable] === undefined ? undefined : asSchema(fields[variable]);

const formatVariable = (path: string, value: Json, schema: Schema | undefined): string[] => {
  if (schema?.kind === "map" && isObject(value)) {
    const shared = findCommonValue(Object.values(value));
    if (shared !== undefined) return formatVariable(`${path}[each]`, shared, schema.values);
    return Object.entries(value).flatMap(([key, held]) =>
      formatVariable(`${path}[${key}]`, held, schema.values),
    );
  }
  if ((schema?.kind === "record" || schema?.kind === "ghost") && isObject(value)) {
    const line = Object.entries(value).map(
      ([name, held]) => `${name}=${formatValue(held, schema.fields[name])}`,
    );
    return [`${path}: ${line.join(" ")}`];
  }
  return [`${path}: ${formatValue(value, schema)}`];
};

/** Only what differs between two states, each by its path: `rm[rm1].state: working -> prepared`, `messages: + Prepared(rm1)`. */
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

/** Whether the value is followed into its parts. Without a type whatever is not a message is taken for a record. */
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
    const gone = subtractMultiset(before, after).map(
      (value) => `${path}: - ${formatValue(value, element)}`,
    );
    return [
      ...gone,
      ...subtractMultiset(after, before).map(
        (value) => `${path}: + ${formatValue(value, element)}`,
      ),
    ];
  }
  const whole = `${path}: ${formatValue(before, schema)} -> ${formatValue(after, schema)}`;
  return whole.length <= 100 || schema?.kind !== "list"
    ? [whole]
    : formatListChanges(path, before, after, schema.of);
};

/** The values of the one that the other lacks, each as often as it is lacking. */
const subtractMultiset = (values: readonly Json[], others: readonly Json[]): Json[] => {
  const left = new Map<string, number>();
  for (const other of others)
    left.set(JSON.stringify(other), (left.get(JSON.stringify(other)) ?? 0) + 1);
  return values.filter((value) => {
    const copies = left.get(JSON.stringify(value)) ?? 0;
    left.set(JSON.stringify(value), copies - 1);
    return copies <= 0;
  });
};

/** A long list by index, as an engineer would look it up. */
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
