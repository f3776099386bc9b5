import type { PlainState } from "../semantics/plain.ts";
import { formatScalar } from "../semantics/show.ts";
import type { Untyped } from "./model.ts";
import type { ScalarSchema, Schema } from "./schema.ts";
import type { Variables } from "./variables.ts";

/** A place of the state that is read as a whole: records and maps are followed into their parts. */
export interface StateLeaf {
  /** `rm[rm1].state` */
  readonly path: string;
  /** The path without keys, which all processes share: `rm[].state` */
  readonly group: string;
  /** The keys that lead there, each with its domain. */
  readonly keys: readonly (readonly [domain: ScalarSchema, key: unknown])[];
  readonly schema: Schema;
  read(state: PlainState): unknown;
}

/** In declared order. */
export const listLeaves = (variables: Variables): readonly StateLeaf[] =>
  variables.flatMap(({ name, schema }) =>
    collectLeaves(schema, name, name, [], (state) => state[name]),
  );

const collectLeaves = (
  schema: Schema,
  path: string,
  group: string,
  keys: StateLeaf["keys"],
  read: (state: PlainState) => Untyped,
): readonly StateLeaf[] => {
  switch (schema.kind) {
    case "record":
    case "ghost":
      return Object.entries(schema.fields).flatMap(([name, field]) =>
        collectLeaves(
          field,
          `${path}.${name}`,
          `${group}.${name}`,
          keys,
          (state) => read(state)[name],
        ),
      );
    case "map":
      return schema.keys.values.flatMap((key) => {
        const below = `${path}[${formatScalar(schema.keys, key)}]`;
        return collectLeaves(
          schema.values,
          below,
          `${group}[]`,
          [...keys, [schema.keys, key]],
          (state) => read(state)[key as string],
        );
      });
    default:
      return [{ path, group, keys, schema, read }];
  }
};

/** Whether each of its values was declared by name, so that one never seen is worth a word. */
export const isEnumeration = (schema: Schema): schema is ScalarSchema => schema.kind === "oneOf";
