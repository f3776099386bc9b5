// The section "Port it" of a protocol's page: the constants, state and actions of each spec.
import { buildModel } from "../../../checker/model/definition/build-model.ts";
import {
  getParameterSchema,
  type Model,
  type ParameterSource,
} from "../../../checker/model/definition/model.ts";
import type { Schema } from "../../../checker/model/schema/schema.ts";
import { createPageSources } from "../../../checker/report/page/trace-data.ts";
import { INTERNAL } from "../../../specs/language/process-metadata.ts";
import type { Topic } from "../../../specs/topics.ts";
import { TOP } from "../pages.ts";
import { type CatalogueEntry, findEntry } from "./entries.ts";
import {
  escapeText,
  fold,
  formatList,
  formatNames,
  formatTable,
  joinParagraphs,
} from "./markdown.ts";

const describeFields = (fields: Readonly<Record<string, Schema>>): string =>
  Object.entries(fields)
    .filter(([name]) => name !== INTERNAL)
    .map(([name, field]) => `${name}: ${describeType(field)}`)
    .join(", ");

const describeVariant = ([tag, fields]: [string, Readonly<Record<string, Schema>>]): string =>
  `${tag}(${describeFields(fields)})`;

/** Describes a type as it appears in JSON. Sizes are left out, because they depend on the constants. */
const describeType = (schema: Schema): string => {
  switch (schema.kind) {
    case "ids":
      return schema.title;
    case "range":
      return "number";
    case "oneOf":
      return schema.values.map((value) => JSON.stringify(value)).join(" | ");
    case "listed":
    case "union":
      return schema.of
        ? schema.title
        : [...new Set(schema.values.map((value) => typeof value))].join(" | ");
    case "optional":
      return `${describeType(schema.of!)} | null`;
    case "subsets":
    case "set":
      return `Set<${describeType(schema.of!)}>`;
    case "list":
      return `List<${describeType(schema.of)}>`;
    case "map":
      return `Map<${describeType(schema.keys)}, ${describeType(schema.values)}>`;
    case "tuple":
      return `[${schema.items.map(describeType).join(", ")}]`;
    case "record":
    case "ghost":
      return `{ ${describeFields(schema.fields)} }`;
    case "variants":
      return Object.entries(schema.shapes).map(describeVariant).join(" | ");
    default:
      return schema.kind;
  }
};

const NETWORKS = {
  sent: "a set of all messages ever sent, which may be received at any time, repeatedly, or never",
  unordered: "a network that delivers in any order",
  ordered: "a network that delivers in order between two nodes",
};

/** A record gets a row for each field, also if there is one such record for each node. */
const listVariableRows = (path: string, schema: Schema): string[][] => {
  if (schema.kind === "network") return [[`\`${path}\``, NETWORKS[schema.discipline]]];
  if (schema.kind === "ghost") return [[`\`${path}\``, "a ghost, which only the properties need"]];
  if (schema.kind === "map" && schema.values.kind === "record")
    return listVariableRows(`${path}[${describeType(schema.keys)}]`, schema.values);
  if (schema.kind !== "record") return [[`\`${path}\``, `\`${describeType(schema)}\``]];
  return Object.entries(schema.fields)
    .filter(([name]) => name !== INTERNAL)
    .flatMap(([name, field]) => listVariableRows(`${path}.${name}`, field));
};

const describeParameter = (name: string, source: ParameterSource): string => {
  if (source.kind === "drawn") return `${name}: ${source.tag ?? "message"}`;
  const type = describeType(getParameterSchema(source));
  return type === name ? name : `${name}: ${type}`;
};

/** Builds the models of enough instances to cover every action and variable of the spec. */
const buildModels = ({ instances }: CatalogueEntry): Model[] => {
  const seen = new Set<string>();
  const models: Model[] = [];
  for (const instance of instances) {
    const { actions, state } = instance.spec;
    if ([...Object.keys(actions), ...Object.keys(state)].every((name) => seen.has(name))) continue;
    const model = buildModel(instance, [], false);
    for (const { name } of [...model.actions, ...model.variables]) seen.add(name);
    models.push(model);
  }
  return models;
};

/** Keeps the first of the rows that have the same key. */
const keepFirst = (rows: readonly string[][], getKey: (row: string[]) => string): string[][] =>
  rows.filter((row, i) => rows.findIndex((other) => getKey(other) === getKey(row)) === i);

const listActionRows = ({ actions, instance }: Model): string[][] => {
  const sources = createPageSources(instance, TOP);
  return actions.map(({ name, parameters }) => [
    `\`${name}(${parameters.map((each) => describeParameter(each.name, each.source)).join(", ")})\``,
    escapeText(sources.action(name)?.says ?? ""),
  ]);
};

const describeConstants = ({ instances, followDefaults = {} }: CatalogueEntry): string => {
  const names = [...instances.map(({ constants }) => constants ?? {}), followDefaults].flatMap(
    Object.keys,
  );
  const defaults = Object.keys(followDefaults).length > 0 && JSON.stringify(followDefaults);
  const note = defaults
    ? ` When code is compared with the spec, they default to \`${defaults}\`.`
    : "";
  return `Constants: ${formatNames(new Set(names)) || "none"}.${note}`;
};

const describeSpec = (entry: CatalogueEntry): string => {
  const models = buildModels(entry);
  const variables = models.flatMap((model) => model.variables);
  const variableRows = variables.flatMap(({ name, schema }) => listVariableRows(name, schema));
  const messageRows = variables
    .flatMap(({ schema }) => (schema.kind === "network" ? Object.entries(schema.shapes) : []))
    .map((variant) => [variant[0], `\`${describeVariant(variant)}\``]);
  const messages = keepFirst(messageRows, ([tag]) => tag).map(([, text]) => text);
  const actionRows = keepFirst(models.flatMap(listActionRows), ([call]) => call.split("(")[0]);
  return fold(
    `The constants, state and actions of <code>${entry.protocol}</code>`,
    joinParagraphs([
      describeConstants(entry),
      formatTable(
        ["State", "Type"],
        keepFirst(variableRows, ([path]) => path),
      ),
      messages.length > 0 && `Messages:\n\n${formatList(messages)}`,
      formatTable(["Action", "Notes"], actionRows),
    ]),
  );
};

export const renderPorting = ({ specs }: Topic): string =>
  joinParagraphs([
    "To check your own implementation, make it log which of these actions it takes. [The porting guide](../how-to/porting.md) shows how, in any language, and [the catalogue](../reference/catalogue.md#how-to-read-the-pages) explains the notation.",
    ...specs.map(({ name }) => describeSpec(findEntry(name))),
  ]);
