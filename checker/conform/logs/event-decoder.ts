// What a log's events tell of a spec, made ready for whoever follows it.

import { unobserved } from "../../../specs/language/mapping.ts";
import { suggestion } from "../../../specs/language/nearest.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { getParameterSchema } from "../../model/definition/model.ts";
import { formatScalar } from "../../model/schema/format.ts";
import { memoizeByObject } from "../../model/schema/memoize.ts";
import type { Untyped } from "../../model/schema/schema.ts";
import {
  getMessageSchema,
  isScalar,
  type MapSchema,
  type ScalarSchema,
  type Schema,
} from "../../model/schema/schema.ts";
import { getVariableSchemas } from "../../model/schema/variables.ts";
import { fromJson, toJson } from "../../model/semantics/json.ts";
import type { Json } from "../../result.ts";
import type { LabeledStep } from "../explain-divergence.ts";
import type { InternedView, Tracker } from "../tracker.ts";
import type { LogEntry, LoggedHint } from "./read-log.ts";

// Parts of a state or of arguments, from JSON to the spec's own values: ids by name, maps by the names of their keys.

type JsonObject = { readonly [name: string]: Json };

/** What is not a value of its domain stays as it is: then the spec can have no such state, and the report says why. */
export const decodePartial = (schema: Schema, json: Json, place: string): unknown => {
  if (isScalar(schema)) return decodeValue(schema, json);
  switch (schema.kind) {
    case "record":
    case "ghost":
      return isObject(json) ? decodeFields(schema.fields, json, place) : json;
    case "variants":
      return isObject(json)
        ? { ...json, ...decodeFields(schema.shapes[String(json.type)] ?? {}, json, place) }
        : json;
    case "map":
      return isObject(json) ? decodeMap(schema, json, place) : json;
    case "set":
    case "network": {
      const of = schema.kind === "set" ? schema.of : getMessageSchema(schema);
      const all = (values: Json) =>
        Array.isArray(values) ? values.map((value) => decodeValue(of, value)) : values;
      if (!isObject(json)) return all(json);
      return Object.fromEntries(
        Object.entries(json).map(([asked, values]) => [asked, all(values)]),
      );
    }
    default:
      return isObject(json) ? json : decodeValue(schema, json);
  }
};

/** Fields that the schema does not have stay, and are refused by whoever reads them. */
export const decodeFields = (
  schemas: Readonly<Record<string, Schema>>,
  given: JsonObject,
  place: string,
): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(given).map(([name, value]) => {
      const schema = Object.hasOwn(schemas, name) ? schemas[name] : undefined;
      return [name, schema ? decodePartial(schema, value, `${place}.${name}`) : value];
    }),
  );

const decodeMap = ({ keys, values }: MapSchema, given: JsonObject, place: string): object => {
  const known = new Map(keys.values.map((key) => [formatScalar(keys, key), key]));
  return Object.fromEntries(
    Object.entries(given).map(([name, value]) => {
      const key = known.get(name);
      if (key === undefined)
        throw new SpecError(
          `${place} has no "${name}"; ${suggestion(name, [...known.keys()], "keys")}`,
        );
      return [key as string, decodePartial(values, value, `${place}[${name}]`)];
    }),
  );
};

/** The values of a domain by their text in JSON: a log names the same ones over and over. */
const indexValuesByJson = memoizeByObject(
  (schema: ScalarSchema) =>
    new Map(
      schema.values.map((value) => [JSON.stringify(toJson(schema, value as Untyped)), value]),
    ),
);

const decodeValue = (schema: Schema, json: Json): unknown => {
  if (isScalar(schema)) {
    const text = JSON.stringify(json);
    const known = indexValuesByJson(schema);
    if (known.has(text)) return known.get(text);
    // Ids are numbers inside, and a number in a log names none.
    return typeof json === "number" && schema.kind !== "range" ? text : json;
  }
  try {
    return fromJson(schema, json);
  } catch (error) {
    if (!(error instanceof SpecError)) throw error;
    return `${JSON.stringify(json)}`;
  }
};

const isObject = (json: Json): json is JsonObject =>
  typeof json === "object" && json !== null && !Array.isArray(json);

type Fields = { readonly [name: string]: Json };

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
    const place = `${file}:${line}`;
    const { does, args, before, after } = event;
    const hint = typeof does === "string" && args !== undefined ? { action: does, args } : does;
    const hints = Array.isArray(hint)
      ? hint.map((one) => this.decodeHint(one, place))
      : this.decodeHint(hint as LoggedHint, place);
    const name = event.event ?? (typeof does === "string" ? does : "event");
    return {
      action: name,
      args: args ?? {},
      observed: this.tracker.internStep(
        this.tracker.parseHints(hints, place),
        this.decodeView(before, `${place}: before`),
        this.decodeView(after, `${place}: after`),
      ),
    };
  }

  private decodeView(given: Fields | undefined, place: string): InternedView {
    return this.tracker.internView(given && decodeFields(this.variables, given, place), place);
  }

  private decodeHint(hint: LoggedHint | undefined, place: string): unknown {
    if (hint === undefined) return unobserved;
    if (typeof hint !== "object" || hint === null) return hint;
    if ("inOrder" in hint && Array.isArray(hint.inOrder))
      return { ...hint, inOrder: hint.inOrder.map((step) => this.decodeHint(step, place)) };
    if (!("action" in hint) || hint.args === undefined) return hint;
    return {
      ...hint,
      args: decodeFields(
        this.parameters.get(hint.action) ?? {},
        hint.args,
        `${place}: ${hint.action}`,
      ),
    };
  }
}
