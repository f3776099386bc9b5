// Reconstructs a node's durable state from its disk, for mappings onto a spec.
import type { Cluster } from "../runtime/cluster.ts";
import type { NodeId } from "../runtime/core.ts";
import { resolveConfig } from "./config.ts";
import type { RuntimeTypes } from "./create-core.ts";
import { joinRecords } from "./fragments.ts";
import type { ConfigOf, Protocol } from "./protocol.ts";
import type { Schema } from "./schema.ts";
import { deepCopy } from "./values.ts";

/**
 * Returns a function that gives the state a node would have if it restarted now. Use it in a
 * mapping: state that is not on disk can still be lost, so the spec should not see it.
 */
export const onDisk = <W extends Schema, S>(protocol: Protocol<W, S>, settings: object = {}) => {
  let config: ConfigOf<W> | undefined;
  return ({ nodes }: Cluster<RuntimeTypes<W, S>>, node: NodeId): S => {
    const all = Object.keys(nodes);
    config ??= resolveConfig(protocol, { nodes: all, ...settings });
    const state = protocol.initial({ ...config, nodes: all }, node);
    for (const record of joinRecords(nodes[node].disk.records))
      protocol.apply[record.type](state, deepCopy(record));
    return state;
  };
};
