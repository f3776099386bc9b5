// Reads what one step of a node has sent and stored, for the incremental mappings of this folder.
import type { RuntimeTypes } from "../../kit/create-core.ts";
import type { ConfigOf, Protocol } from "../../kit/protocol.ts";
import type { Schema, Union } from "../../kit/schema.ts";
import { deepCopy } from "../../kit/values.ts";
import type { Cluster, ClusterEvent } from "../../runtime/cluster.ts";
import type { NodeId, Protocol as RuntimeProtocol } from "../../runtime/core.ts";
import { firstLsn, type OutgoingEffect } from "../../runtime/host.ts";

/** One step of a node, with the cluster before and after it. */
export interface NodeStep<P extends RuntimeProtocol> {
  readonly node: NodeId;
  readonly before: Cluster<P>;
  readonly after: Cluster<P>;
  readonly step: ClusterEvent<P>;
}

/** Returns the messages and replies that leave the node, including those that waited for its disk. */
export const listOutgoing = <P extends RuntimeProtocol>({
  node,
  before,
  after,
  step,
}: NodeStep<P>): OutgoingEffect<P>[] => {
  const { up, disk } = after.nodes[node];
  const outgoing: OutgoingEffect<P>[] = [];
  if (!up) return outgoing;
  const effects =
    step.action === "sync" ? [...before.nodes[node].held, ...step.effects] : step.effects;
  for (const effect of effects)
    if ((effect.kind === "send" || effect.kind === "reply") && effect.after <= disk.lsn)
      outgoing.push(effect);
  return outgoing;
};

/** Returns the records that become durable in a sync, or in a crash that keeps them. */
export const listNewlyDurable = <P extends RuntimeProtocol>({
  node,
  before,
  after,
}: NodeStep<P>): readonly P["record"][] => {
  const { lsn, pending } = before.nodes[node].disk;
  const count = after.nodes[node].disk.lsn - lsn;
  return count === 0 ? [] : pending.slice(0, count);
};

/**
 * Replays the records of one key that the node's disk must still keep. Returns undefined if the
 * step has neither stored such a record nor discarded any.
 */
export const replayKey = <W extends Schema, S>(
  protocol: Protocol<W, S>,
  config: ConfigOf<W>,
  key: string,
  context: NodeStep<RuntimeTypes<W, S>>,
): S | undefined => {
  const { node, before, after } = context;
  const { disk } = after.nodes[node];
  const isOfKey = (record: Union<W["records"]>) => "key" in record && record.key === key;
  const hasDiscarded = disk.discarded !== before.nodes[node].disk.discarded;
  if (!hasDiscarded && !listNewlyDurable(context).some(isOfKey)) return undefined;
  const state = protocol.initial(config, node);
  for (const record of disk.records.slice(disk.discarded + 1 - firstLsn(disk)).filter(isOfKey))
    protocol.apply[record.type](state, deepCopy(record));
  return state;
};
