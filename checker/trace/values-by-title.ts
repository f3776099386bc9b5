import { getMessageSchema } from "../model/definition/message-schema.ts";
import type { Model } from "../model/definition/model.ts";
import { isScalar, type ScalarSchema, type Schema } from "../model/definition/schema.ts";
import { toJson } from "../model/semantics/json.ts";
import { getParameterSchema } from "../model/semantics/step-text.ts";
import type { Json } from "../result.ts";

/** Values as JSON, by what a quantifier over them was called: the only trace that it leaves of its domain. */
export type DomainValueEncoder = (over: string, value: unknown) => Json;

/** Knows every domain that the model's variables and parameters mention, and the subsets of those. */
export const createDomainValueEncoder = (model: Model): DomainValueEncoder => {
  const known = new Map<string, Schema>();
  for (const { name, schema } of model.variables) {
    if (schema.kind === "network") known.set(name, getMessageSchema(schema));
    collectDomains(schema, known);
  }
  for (const { parameters } of model.actions)
    for (const { source } of parameters) collectDomains(getParameterSchema(source), known);
  return (over, value) => {
    const schema = known.get(over) ?? parseSubsetsTitle(over, known);
    return schema ? toJson(schema, value) : toUntypedJson(value);
  };
};

const collectDomains = (schema: Schema, known: Map<string, Schema>): void => {
  if (isScalar(schema)) {
    known.set(schema.title, schema);
    if (schema.of) collectDomains(schema.of, known);
    return;
  }
  switch (schema.kind) {
    case "tuple":
      for (const item of schema.items) collectDomains(item, known);
      return;
    case "record":
    case "ghost":
      return collectFieldDomains(schema.fields, known);
    case "network":
    case "variants":
      for (const fields of Object.values(schema.shapes)) collectFieldDomains(fields, known);
      return;
    case "map":
      collectDomains(schema.keys, known);
      return collectDomains(schema.values, known);
    case "set":
      known.set(schema.title, schema.of);
      return collectDomains(schema.of, known);
    case "list":
      return collectDomains(schema.of, known);
  }
};

const collectFieldDomains = (
  fields: Readonly<Record<string, Schema>>,
  known: Map<string, Schema>,
): void => {
  for (const field of Object.values(fields)) collectDomains(field, known);
};

/** Majorities and the like are often no variable's and no parameter's: `majorities(acceptor)`. */
const parseSubsetsTitle = (over: string, known: Map<string, Schema>): Schema | undefined => {
  const title = /^(?:majorities|subsets|subsetsOfSize)\((.*?)(?:, \d+)?\)$/.exec(over)?.[1];
  const of = title === undefined ? undefined : known.get(title);
  return of && isScalar(of)
    ? ({ kind: "subsets", title: over, values: [], of } satisfies ScalarSchema)
    : undefined;
};

const toUntypedJson = (value: unknown): Json => {
  try {
    return JSON.parse(JSON.stringify(value) ?? "null");
  } catch {
    return String(value);
  }
};
