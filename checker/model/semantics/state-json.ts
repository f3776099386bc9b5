import type { Json } from "../../result.ts";
import type { Arguments, ModelAction } from "../definition/model.ts";
import type { Schema } from "../definition/schema.ts";
import type { Variables } from "../definition/variables.ts";
import { fromJson, toJson } from "./json.ts";
import type { PlainState } from "./plain.ts";
import { createPlainRecord } from "./plain-record.ts";
import { getParameterSchema } from "./step-text.ts";
import { canonicalize } from "./values.ts";

type JsonObject = { readonly [name: string]: Json };

export const stateToJson = (variables: Variables, state: PlainState): JsonObject =>
  Object.fromEntries(variables.map(({ name, schema }) => [name, toJson(schema, state[name])]));

export const stateFromJson = (variables: Variables, json: JsonObject): PlainState =>
  createPlainRecord(
    Object.fromEntries(
      variables.map(({ name, schema }) => [name, fromJson(schema, json[name], name)]),
    ),
  );

export const argumentsToJson = ({ parameters }: ModelAction, args: Arguments): JsonObject =>
  Object.fromEntries(
    parameters.map(({ name, source }) => [name, toJson(getParameterSchema(source), args[name])]),
  );

const argumentFromJson = (schema: Schema, json: Json, name: string): unknown =>
  canonicalize(schema, fromJson(schema, json, name));

export const argumentsFromJson = ({ parameters }: ModelAction, json: JsonObject): Arguments =>
  Object.freeze(
    Object.fromEntries(
      parameters.map(({ name, source }) => [
        name,
        argumentFromJson(getParameterSchema(source), json[name], name),
      ]),
    ),
  );
