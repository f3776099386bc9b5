import type { AnySpec } from "../../../specs/language/spec.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { AnyType } from "../../../specs/language/type.ts";
import { memoizeByObject } from "./memoize.ts";
import { asSchema, type Schema } from "./schema.ts";
import { rejectReservedName, validateSchema } from "./validate-schema.ts";

export type Variables = readonly { readonly name: string; readonly schema: Schema }[];

/** The spec's variables in declared order, each of a type that can hold something. */
export const buildVariables = (spec: AnySpec): Variables => {
  const variables = Object.entries(spec.state as Record<string, AnyType>).map(([name, type]) => ({
    name,
    schema: asSchema(type),
  }));
  if (variables.length === 0)
    throw new SpecError(`${spec.name} has no variables: its state is empty.`);
  for (const [i, { name, schema }] of variables.entries()) {
    rejectReservedName(name, `${spec.name}.state`);
    validateSchema(schema, `${spec.name}.state.${name}`);
    const twin = variables.findIndex((other) => other.schema === schema);
    if (twin < i && schema.kind === "network") {
      throw new SpecError(
        `${spec.name}.state: ${variables[twin].name} and ${name} are the same network. Create one for each variable.`,
      );
    }
  }
  return variables;
};

type Substitute = { readonly standsFor?: unknown };

/** A mutant's network stands for the one that actions and faults refer to. */
const standsFor = (schema: unknown, type: unknown): boolean =>
  schema === type ||
  ((schema as Substitute).standsFor !== undefined &&
    standsFor((schema as Substitute).standsFor, type));

/** The variable that is this very type: drawn messages and faults refer to variables so. */
export const findVariable = (variables: Variables, type: unknown): Variables[number] | undefined =>
  variables.find(({ schema }) => standsFor(schema, type));

export const getVariableSchemas = memoizeByObject(
  (variables: Variables): Readonly<Record<string, Schema>> =>
    Object.fromEntries(variables.map(({ name, schema }) => [name, schema])),
);
