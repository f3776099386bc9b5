import { formatScalar } from "../schema/format.ts";
import { memoizeByObject } from "../schema/memoize.ts";
import type { NetworkSchema, ScalarSchema, Schema, Untyped } from "../schema/schema.ts";
import type { Variables } from "../schema/variables.ts";
import type { PlainState } from "./plain-state.ts";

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

/** A network whose `atMost` is a bound on the search, because it drops what is sent while it is full. */
export interface LossyNetwork {
  /** The name under which the steps that lost a message are counted: `network.atMost`. */
  readonly name: string;
  readonly schema: Schema;
}

/** The networks with `whenFull: "loseNewest"`, in declared order. Those in one map count as one. */
export const listLossyNetworks = memoizeByObject((variables: Variables): readonly LossyNetwork[] =>
  listLeaves(variables)
    .filter(({ schema }) => (schema as NetworkSchema).whenFull === "loseNewest")
    .filter(({ schema }, i, all) => all.findIndex((other) => other.schema === schema) === i)
    .map(({ group, schema }) => ({ name: `${group}.atMost`, schema })),
);
