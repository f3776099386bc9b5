import type { Fields } from "../../specs/language/type.ts";
import { asSchema, type Schema } from "../model/schema/schema.ts";
import type { Json } from "../result.ts";
import { findCommonValue, formatValue, isObject } from "./value-text.ts";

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
