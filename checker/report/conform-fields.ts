import type { ObservedFields } from "../conform/divergence.ts";
import { asSchema, isScalar, type Schema } from "../model/schema/schema.ts";
import type { Json } from "../result.ts";
import type { ConformanceContext } from "./conform-surroundings.ts";
import { findCommonValue, formatValue } from "./value-text.ts";

type OptionalSpec = ConformanceContext["spec"];

/** What was observed of a state, a line a part; what all parts alike have in common is said once. */
export const formatFields = (fields: ObservedFields, spec: OptionalSpec): string[] => {
  const kinds = new Map<string, string[]>();
  for (const path of Object.keys(fields)) {
    const kind = path.replace(/\[[^\]]*\]/, "[each]");
    kinds.set(kind, [...(kinds.get(kind) ?? []), path]);
  }
  return [...kinds].flatMap(([kind, paths]) => {
    const shared = findCommonValue(paths.map((path) => fields[path]));
    if (shared !== undefined) return [`${kind}: ${formatValueAtPath(spec, paths[0], shared)}`];
    return paths.map((path) => `${path}: ${formatValueAtPath(spec, path, fields[path])}`);
  });
};

/** What changed between two looks: `rm[rm1].state: working -> prepared`. What only one of them tells is said as it is. */
export const formatFieldChanges = (
  before: ObservedFields,
  after: ObservedFields,
  spec: OptionalSpec,
): string[] =>
  Object.entries(after).flatMap(([path, value]) => {
    const was = before[path];
    const now = formatValueAtPath(spec, path, value);
    if (was === undefined) return [`${path}: ${now}`];
    return JSON.stringify(was) === JSON.stringify(value)
      ? []
      : [`${path}: ${formatValueAtPath(spec, path, was)} -> ${now}`];
  });

/** A value of the part of the spec's state that has this path. */
export const formatValueAtPath = (spec: OptionalSpec, path: string, value: Json): string =>
  formatValue(value, findSchemaAtPath(spec, path));

const findSchemaAtPath = (spec: OptionalSpec, path: string): Schema | undefined => {
  if (spec === undefined) return undefined;
  const [variable = "", ...names] = path.replace(/ (has|lacks|size)$/, "").match(/[^.[\]]+/g) ?? [];
  let schema: Schema | undefined = spec.state[variable] && asSchema(spec.state[variable]);
  for (const name of names) {
    if (schema === undefined || isScalar(schema)) return undefined;
    if (schema.kind === "record" || schema.kind === "ghost") schema = schema.fields[name];
    else schema = schema.kind === "map" ? schema.values : undefined;
  }
  return schema;
};
