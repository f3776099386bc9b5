// Turns the replayed state of a backup into the first state of a new cluster.
//
// A restore normally does this once, and writes a checkpoint. If no snapshot can hold the state, it
// writes the backup's records and then a marker, at which each replay does it again.
import type { NodeId } from "../runtime/core.ts";
import { getActiveMachine } from "./machine/versions.ts";
import type { NodeMemory } from "./node-memory.ts";
import type { BackupSource, Protocol } from "./protocol.ts";
import { type AnyHandlers, Runner } from "./runner.ts";
import type { Schema, Tagged } from "./schema.ts";
import { noCopy } from "./values.ts";

export interface RestoreMarker {
  readonly type: "$restored";
  /** The number of records before it. If a log has fewer, a later checkpoint has replaced them. */
  readonly position: number;
  readonly source: BackupSource;
  /** The first members of the new cluster. */
  readonly nodes: readonly NodeId[];
  /** Identifies the new cluster, in hexadecimal digits. */
  readonly origin: string;
}

export const isRestoreMarker = (record: Tagged): record is RestoreMarker =>
  record.type === "$restored";

/** Returns the number of entries that the new state reflects. */
export const applyRestoreMarker = <S>(
  handlers: AnyHandlers<S>,
  memory: NodeMemory<S>,
  { source, nodes, origin }: RestoreMarker,
): number => {
  const { backup, replicas } = handlers as unknown as Protocol<Schema, S>;
  const config = { ...(memory.config as object), nodes };
  // The runner's effects are dropped, since this node has no peers or clients yet.
  const runner = new Runner(handlers, { ...memory, config }, noCopy);
  const entries = backup?.restore(runner as never, source) ?? 0;
  for (const { state, machine } of replicas?.(memory.state) ?? [])
    getActiveMachine(state, machine).afterRestore?.(state.machine, origin);
  return entries;
};
