// Turns log events into observations for the tracker. A log writes ids and map keys by name, so its
// JSON is first converted to the spec's own values.

import { unobserved } from "../../../specs/language/mapping.ts";
import { suggestion } from "../../../specs/language/nearest.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { getParameterSchema } from "../../model/definition/model.ts";
import { indexInDomain } from "../../model/schema/domain-index.ts";
import { formatScalar } from "../../model/schema/format.ts";
import { memoizeByObject } from "../../model/schema/memoize.ts";
import {
  extendsType,
  getMessageSchema,
  isScalar,
  type MapSchema,
  type ScalarSchema,
  type Schema,
} from "../../model/schema/schema.ts";
import { getVariableSchemas } from "../../model/schema/variables.ts";
import { fromJson, indexValuesByJson } from "../../model/semantics/json.ts";
import type { Json } from "../../result.ts";
import type { LabeledStep } from "../explain-divergence.ts";
import type { InternedView, Tracker } from "../tracker.ts";
import { getMemberSchema } from "../wrong-types.ts";
import type { LogEntry, LoggedHint } from "./read-log.ts";

type JsonObject = { readonly [name: string]: Json };

/**
 * Decodes a value of which only some fields may be present. A value outside the schema is left
 * undecoded: no state of the spec then matches it, and the report says why.
 */
export const decodePartial = (schema: Schema, json: Json, location: string): unknown => {
  if (isScalar(schema)) return decodeValue(schema, json);
  switch (schema.kind) {
    case "record":
    case "ghost":
      return isObject(json) ? decodeFields(schema.fields, json, location) : json;
    case "variants":
      return isObject(json)
        ? { ...json, ...decodeFields(schema.shapes[String(json.type)] ?? {}, json, location) }
        : json;
    case "map":
      return isObject(json) ? decodeMap(schema, json, location) : json;
    case "set":
    case "network": {
      const of = schema.kind === "set" ? schema.of : getMessageSchema(schema);
      const decodeAll = (values: Json) =>
        Array.isArray(values) ? values.map((value) => decodeValue(of, value)) : values;
      if (!isObject(json)) return decodeAll(json);
      return Object.fromEntries(
        Object.entries(json).map(([asked, values]) => [asked, decodeAll(values)]),
      );
    }
    default:
      return isObject(json) ? json : decodeValue(schema, json);
  }
};

/** Unknown fields are kept, so that `parseView` can reject them. */
export const decodeFields = (
  schemas: Readonly<Record<string, Schema>>,
  fields: JsonObject,
  location: string,
): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(fields).map(([name, value]) => {
      const schema = Object.hasOwn(schemas, name) ? schemas[name] : undefined;
      return [name, schema ? decodePartial(schema, value, `${location}.${name}`) : value];
    }),
  );

const indexKeysByText = memoizeByObject(
  (keys: ScalarSchema) => new Map(keys.values.map((key) => [formatScalar(keys, key), key])),
);

const decodeMap = ({ keys, values }: MapSchema, fields: JsonObject, location: string): object => {
  const known = indexKeysByText(keys);
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => {
      const key = known.get(name);
      if (key === undefined)
        throw new SpecError(
          `${location} has no "${name}"; ${suggestion(name, [...known.keys()], "keys")}`,
        );
      return [key as string, decodePartial(values, value, `${location}[${name}]`)];
    }),
  );
};

const decodeValue = (schema: Schema, json: Json): unknown => {
  if (isScalar(schema)) {
    const text = JSON.stringify(json);
    const known = indexValuesByJson(schema);
    if (known.has(text)) return known.get(text);
    if (schema.kind === "subsets" && Array.isArray(json)) {
      const of = schema.of as ScalarSchema;
      return json
        .map((member) => decodeValue(of, member))
        .sort((one, other) => indexInDomain(of, one) - indexInDomain(of, other));
    }
    if (extendsType(schema) && json !== null) return decodeValue(schema.of, json);
    // Ids are numbers internally. Return text, so that a logged number cannot match an id.
    return typeof json === "number" && schema.kind === "ids" ? text : json;
  }
  try {
    return fromJson(schema, json);
  } catch (error) {
    if (!(error instanceof SpecError)) throw error;
    return decodeMembers(schema, json);
  }
};

/** Keeps the shape of a value outside its schema, which may only be too large for the instance. */
const decodeMembers = (schema: Schema, json: Json): unknown => {
  if (typeof json !== "object" || json === null) return json;
  const entries = Object.entries(json).map(([key, member]) => {
    const of = getMemberSchema(schema, json, key);
    return [key, of ? decodeValue(of, member) : member] as const;
  });
  return Array.isArray(json) ? entries.map(([, member]) => member) : Object.fromEntries(entries);
};

const isObject = (json: Json): json is JsonObject =>
  typeof json === "object" && json !== null && !Array.isArray(json);

export class EventDecoder {
  private readonly tracker: Tracker;
  private readonly variables: Readonly<Record<string, Schema>>;
  private readonly parameters: ReadonlyMap<string, Readonly<Record<string, Schema>>>;

  constructor(tracker: Tracker) {
    this.tracker = tracker;
    this.variables = getVariableSchemas(tracker.model.variables);
    this.parameters = new Map(
      tracker.model.actions.map(({ name, parameters }) => [
        name,
        Object.fromEntries(
          parameters.map((parameter) => [parameter.name, getParameterSchema(parameter.source)]),
        ),
      ]),
    );
  }

  start({ event, file, line }: LogEntry): InternedView {
    return this.decodeView(event.start, `${file}:${line}: start`);
  }

  step({ event, file, line }: LogEntry): LabeledStep {
    const location = `${file}:${line}`;
    const { does, args, before, after } = event;
    const hint = typeof does === "string" && args !== undefined ? { action: does, args } : does;
    const hints = Array.isArray(hint)
      ? hint.map((one) => this.decodeHint(one, location))
      : this.decodeHint(hint as LoggedHint, location);
    const name = event.event ?? (typeof does === "string" ? does : "event");
    return {
      action: name,
      args: args ?? {},
      observed: this.tracker.internStep(
        this.tracker.parseHints(hints, location),
        this.decodeView(before, `${location}: before`),
        this.decodeView(after, `${location}: after`),
      ),
    };
  }

  private decodeView(fields: JsonObject | undefined, location: string): InternedView {
    return this.tracker.internView(
      fields && decodeFields(this.variables, fields, location),
      location,
    );
  }

  private decodeHint(hint: LoggedHint | undefined, location: string): unknown {
    if (hint === undefined) return unobserved;
    if (typeof hint !== "object" || hint === null) return hint;
    if ("inOrder" in hint && Array.isArray(hint.inOrder))
      return { ...hint, inOrder: hint.inOrder.map((step) => this.decodeHint(step, location)) };
    if (!("action" in hint) || hint.args === undefined) return hint;
    return {
      ...hint,
      args: decodeFields(
        this.parameters.get(hint.action) ?? {},
        hint.args,
        `${location}: ${hint.action}`,
      ),
    };
  }
}
