import { listLeaves } from "./leaves.ts";
import { memoizeByObject } from "./once-per.ts";
import type { NetworkSchema, Schema } from "./schema.ts";
import type { Variables } from "./variables.ts";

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
