// How values are written depends on their types: a list in brackets, a set in braces. A page has values alone, so it is told the rest.
import type { Model } from "../model/definition/model.ts";
import type { Schema } from "../model/schema/schema.ts";
import type { Json, TraceStep } from "../result.ts";

export interface Shape {
  readonly kind: string;
  readonly of?: Shape;
  readonly fields?: Readonly<Record<string, Shape>>;
}

/** Where a process's own state stands: `["rm", "rm1"]`, `["tm"]`. */
export interface Process {
  readonly name: string;
  readonly at: readonly string[];
}

export const getVariableShapes = ({ variables }: Model): Readonly<Record<string, Shape>> =>
  Object.fromEntries(variables.map(({ name, schema }) => [name, toShape(schema)]));

const toShape = (schema: Schema): Shape => {
  switch (schema.kind) {
    case "map":
      return { kind: "map", of: toShape(schema.values) };
    case "list":
    case "set":
      return { kind: schema.kind, of: toShape(schema.of) };
    case "record":
    case "ghost": {
      const fields = Object.entries(schema.fields).map(([name, field]) => [name, toShape(field)]);
      return { kind: schema.kind, fields: Object.fromEntries(fields) };
    }
    default:
      return { kind: schema.kind };
  }
};

/** Processes are the keys of maps whose values are records, and single records beside them: rm1, rm2, tm. */
export const findProcesses = (
  state: TraceStep["state"],
  shapes: Readonly<Record<string, Shape>>,
): readonly Process[] =>
  Object.entries(shapes).flatMap(([name, { kind, of }]) => {
    if (kind === "record") return [{ name, at: [name] }];
    if (kind !== "map" || of?.kind !== "record") return [];
    return Object.keys(state[name] as object).map((key) => ({ name: key, at: [name, key] }));
  });

export const getValueAtPath = (
  state: TraceStep["state"],
  path: readonly string[],
): Json | undefined =>
  path.reduce<Json | undefined>(
    (value, name) => (value as { readonly [name: string]: Json } | undefined)?.[name],
    state,
  );

export const isSameJson = (one: unknown, other: unknown): boolean =>
  JSON.stringify(one) === JSON.stringify(other);

/** Values of the one that the other lacks, each as often as it does. */
export const subtractValues = (
  values: readonly Json[],
  others: readonly Json[],
): readonly Json[] => {
  const left = others.map((other) => JSON.stringify(other));
  return values.filter((value) => {
    const at = left.indexOf(JSON.stringify(value));
    if (at >= 0) left.splice(at, 1);
    return at < 0;
  });
};
