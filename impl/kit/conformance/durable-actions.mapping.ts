// Helpers for incremental mappings to a spec in which a write happens when it reaches the disk. Such
// a spec needs no queue of pending writes: the mapping holds each action back until its record is
// durable, and drops it if a crash loses the record.
import { actionsByNode, type Cluster, type ClusterEvent } from "../../runtime/cluster.ts";
import type { Effect, Lsn, NodeId, Protocol } from "../../runtime/core.ts";
import { type Disk, lastLsn, type OutgoingEffect } from "../../runtime/host.ts";
import { isNoAnswer } from "../../runtime/no-answer.ts";
import { isWrapper } from "../streamed-checkpoint.ts";
import {
  endsStreamedCheckpoint,
  findCheckpointStart,
  listAppended,
  listReplayed,
} from "./checkpoints.mapping.ts";

/** One step of a running node. */
export interface NodeStep<P extends Protocol, Action> {
  readonly node: NodeId;
  readonly event: ClusterEvent<P>;
  /** The node's memory before the step. For a restart it is the same as `after`. */
  readonly before: P["state"];
  readonly after: P["state"];
  /**
   * The records that the step appended. Those of a checkpoint only repeat the state. A streamed one
   * appears when it ends, as all that a restart would replay.
   */
  readonly records: readonly { record: P["record"]; lsn: Lsn; isCheckpoint: boolean }[];
  /** Names an action that happens now. */
  readonly take: (action: Action) => void;
  /** Names an action that happens once the log is durable up to `lsn`, by default to its end. */
  readonly takeWhenDurable: (action: Action, lsn?: Lsn) => void;
}

const listRecords = <P extends Protocol>(event: ClusterEvent<P>, disk: Disk<P>) => {
  const checkpointAfter = findCheckpointStart(event);
  const records: NodeStep<P, never>["records"][number][] = [];
  for (const { record, lsn } of listAppended(event)) {
    if (!isWrapper(record)) records.push({ record, lsn, isCheckpoint: lsn > checkpointAfter });
    else if (endsStreamedCheckpoint(record))
      for (const replayed of listReplayed([...disk.records, ...disk.pending]))
        records.push({ record: replayed, lsn, isCheckpoint: true });
  }
  return records;
};

/**
 * Builds the `actions` of a mapping for one run. `mapStep` names the actions of a step, and can
 * hold one back until its record is durable. A crash drops those that it has lost.
 */
export const mapDurableActions = <P extends Protocol, Action>(
  mapStep: (step: NodeStep<P, Action>) => void,
  mapCrash: (node: NodeId) => Action,
) => {
  const queues = new Map<NodeId, { action: Action; lsn: Lsn }[]>();

  return actionsByNode<P, "stutter" | { inOrder: Action[] }>((node, before, after, event) => {
    const host = after.nodes[node];
    const queue = queues.get(node) ?? [];
    const inOrder: Action[] = [];
    const releaseDurable = () => {
      let count = 0;
      while (count < queue.length && queue[count].lsn <= host.disk.lsn) count++;
      if (count > 0) for (const { action } of queue.splice(0, count)) inOrder.push(action);
    };

    releaseDurable();
    if (host.up) {
      mapStep({
        node,
        event,
        before: before.nodes[node].core ?? host.core,
        after: host.core,
        records: listRecords(event, host.disk),
        take: (action) => inOrder.push(action),
        takeWhenDurable: (action, lsn = lastLsn(host.disk)) => queue.push({ action, lsn }),
      });
      releaseDurable();
      queues.set(node, queue);
    } else {
      inOrder.push(mapCrash(node));
      queues.delete(node);
    }
    return inOrder.length === 0 ? "stutter" : { inOrder };
  });
};

/** Whether an effect gives a client a result. A reply that gives up on a request promises nothing. */
export const isResult = <P extends Protocol>(effect: Effect<P>): boolean =>
  effect.kind === "reply" && !isNoAnswer(effect.result);

/** Lists the messages and results that leave a node in a step, including those that waited. */
export const listOutgoing = <P extends Protocol>(
  node: NodeId,
  event: ClusterEvent<P>,
  before: Cluster<P>,
  after: Cluster<P>,
): OutgoingEffect<P>[] => {
  const released = event.action === "sync" ? before.nodes[node].held : [];
  const { lsn } = after.nodes[node].disk;
  return [...released, ...event.effects].filter(
    (effect): effect is OutgoingEffect<P> =>
      (effect.kind === "send" || isResult(effect)) && "after" in effect && effect.after <= lsn,
  );
};
