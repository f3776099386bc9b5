import type { Cluster } from "../runtime/cluster.ts";
import type { NodeId } from "../runtime/core.ts";
import { resolveConfig } from "./config.ts";
import type { RuntimeTypes } from "./create-core.ts";
import { joinRecords } from "./fragments.ts";
import type { ConfigOf, Protocol } from "./protocol.ts";
import type { Schema } from "./schema.ts";
import { deepCopy } from "./values.ts";

/** For mappings: what a node would know if it started now. What is not on disk can still be lost, so a spec should not see it. */
export const onDisk = <W extends Schema, S>(protocol: Protocol<W, S>, given: object = {}) => {
  let config: ConfigOf<W> | undefined;
  return ({ nodes }: Cluster<RuntimeTypes<W, S>>, node: NodeId): S => {
    const all = Object.keys(nodes);
    config ??= resolveConfig(protocol, { nodes: all, ...given });
    const state = protocol.initial({ ...config, nodes: all }, node);
    for (const record of joinRecords(nodes[node].disk.records))
      protocol.apply[record.type](state, deepCopy(record));
    return state;
  };
};
