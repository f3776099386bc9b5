// Helpers for mappings that observe only the durable state. Anything else can still be lost, and no
// other node or client has seen it.
import { type Unobserved, unobserved } from "../../../specs/language/mapping.ts";
import type { Cluster, ClusterActionName } from "../../runtime/cluster.ts";
import type { NodeId } from "../../runtime/core.ts";
import type { RuntimeTypes } from "../create-core.ts";
import { onDisk } from "../on-disk.ts";
import type { Protocol } from "../protocol.ts";
import type { Schema } from "../schema.ts";

/** Returns a function that gives the state each node would have if it restarted now. */
export const durableStates = <W extends Schema, S>(
  protocol: Protocol<W, S>,
  nodes: readonly NodeId[],
) => {
  const stateOf = onDisk(protocol);
  return (cluster: Cluster<RuntimeTypes<W, S>>): S[] => nodes.map((node) => stateOf(cluster, node));
};

const stutter = (): "stutter" => "stutter";
const anyAction = (): Unobserved => unobserved;

/**
 * The spec takes a step only when records reach a disk. Several can do so at once, which the
 * mapping must allow for with hidden steps.
 */
export const diskSteps: Readonly<Record<ClusterActionName, () => "stutter" | Unobserved>> = {
  request: stutter,
  deliver: stutter,
  lose: stutter,
  duplicate: stutter,
  timer: stutter,
  choice: stutter,
  restart: stutter,
  sync: anyAction,
  crash: anyAction,
};
