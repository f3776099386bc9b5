// Helpers for incremental mappings to a spec whose nodes have a lagging disk.
import { equal } from "../../../specs/language/equal.ts";
import type { Mismatch } from "../../../specs/language/index.ts";
import type { Cluster, ClusterEvent } from "../../runtime/cluster.ts";
import type { Lsn, NodeId, Protocol as RuntimeProtocol } from "../../runtime/core.ts";
import { resolveConfig } from "../config.ts";
import type { RuntimeTypes } from "../create-core.ts";
import { joinRecords } from "../fragments.ts";
import { METADATA_SESSION } from "../machine/metadata.ts";
import type { Protocol } from "../protocol.ts";
import type { Schema, Tagged } from "../schema.ts";
import { isWrapper } from "../streamed-checkpoint.ts";
import { deepCopy } from "../values.ts";
import { endsStreamedCheckpoint, listReplayed } from "./checkpoints.mapping.ts";

/** Relates the writes that are pending in the spec to the log records that make them durable. */
export class WriteQueue {
  private readonly pending = new Map<NodeId, Lsn[]>();

  /** Notes a write of the spec, which is durable once the node's log is durable up to `lsn`. */
  add(node: NodeId, lsn: Lsn): void {
    const queue = this.pending.get(node);
    if (queue) queue.push(lsn);
    else this.pending.set(node, [lsn]);
  }

  /** Removes the writes that are durable at `lsn`, and returns how many there were. */
  takeDurable(node: NodeId, lsn: Lsn): number {
    const queue = this.pending.get(node) ?? [];
    let count = 0;
    while (count < queue.length && queue[count] <= lsn) count++;
    if (count > 0) queue.splice(0, count);
    return count;
  }

  /** Forgets the writes that a crash has lost. */
  clear(node: NodeId): void {
    this.pending.delete(node);
  }
}

/** Keeps the state that each node would have if it restarted now. */
export class DiskReplay<W extends Schema, S> {
  private readonly protocol: Protocol<W, S>;
  private readonly settings: object;
  private readonly disks = new Map<NodeId, { state: S; lsn: Lsn; unfinished: Tagged[] }>();

  /** `settings` are the protocol's options in this run. */
  constructor(protocol: Protocol<W, S>, settings: object = {}) {
    this.protocol = protocol;
    this.settings = settings;
  }

  /** Returns the node's durable state. Call it after every step of that node. */
  read({ nodes }: Cluster<RuntimeTypes<W, S>>, node: NodeId): S {
    const { protocol } = this;
    const createState = (): S => {
      const config = resolveConfig(protocol, { nodes: Object.keys(nodes), ...this.settings });
      return protocol.initial(config, node);
    };
    const replayed = this.disks.get(node) ?? { state: createState(), lsn: 0, unfinished: [] };
    this.disks.set(node, replayed);
    const { lsn, records } = nodes[node].disk;
    const count = lsn - replayed.lsn;
    if (count === 0) return replayed.state;
    if (count > records.length)
      throw new RangeError(
        `Node ${node} discarded records before they were read. Call read after each of its steps.`,
      );
    const apply = (added: (typeof records)[number]): void => {
      // The fragments of a large record wait here until the last one is durable.
      replayed.unfinished.push(added);
      for (const record of joinRecords(replayed.unfinished as (typeof added)[])) {
        const copy = protocol.replicas ? copyKeepingResults(record) : deepCopy(record);
        protocol.apply[record.type](replayed.state, copy);
        replayed.unfinished = [];
      }
    };
    for (let i = records.length - count; i < records.length; i++) {
      if (!isWrapper(records[i])) apply(records[i]);
      if (!endsStreamedCheckpoint(records[i])) continue;
      replayed.state = createState();
      listReplayed(records.slice(0, i + 1)).forEach(apply);
    }
    replayed.lsn = lsn;
    return replayed.state;
  }
}

/**
 * Copies a record, but shares the frozen results in the session table of its snapshot. The kit never
 * edits a stored result, and one that is still the same object need not be compared again.
 */
const copyKeepingResults = <R extends Tagged>(record: R): R => {
  const { snapshot } = record as { snapshot?: { answered?: Record<string, object> | null } };
  if (!snapshot?.answered) return deepCopy(record);
  // The empty session holds no results, but bookkeeping that is edited in place.
  const sessions = Object.entries(snapshot.answered).map(([session, results]) => [
    session,
    session !== METADATA_SESSION && Object.isFrozen(results) ? { ...results } : deepCopy(results),
  ]);
  const copy = deepCopy({ ...record, snapshot: { ...snapshot, answered: {} } });
  copy.snapshot.answered = Object.fromEntries(sessions);
  return copy;
};

/** Returns the node that takes a step, or undefined if the network loses or duplicates a message. */
export const getActingNode = <P extends RuntimeProtocol>(
  step: ClusterEvent<P>,
): NodeId | undefined => {
  if (step.action === "lose" || step.action === "duplicate") return undefined;
  return step.action === "deliver" ? step.args.to : step.args.node;
};

/** Lists the pairs of values that differ in content. Each field's name gets `owner` as a prefix. */
export const listMismatches = (
  owner: string,
  pairs: Readonly<Record<string, readonly [implementation: unknown, spec: unknown]>>,
): Mismatch[] => {
  const mismatches: Mismatch[] = [];
  for (const name in pairs) {
    const pair = pairs[name];
    if (pair[0] !== pair[1] && !equal(pair[0], pair[1]))
      mismatches.push({ field: `${owner}.${name}`, implementation: pair[0], spec: pair[1] });
  }
  return mismatches;
};
