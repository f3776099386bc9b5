// Builds the log of a restored node from one or more backups, without any I/O.
//
// It chooses the most recent copy of each replicated log, replays it, and takes the checkpoint that
// a running node would. Only one state is in memory at a time.

import { createHash } from "node:crypto";
import type { BackupHeader } from "../runtime/backup/backup-file.ts";
import { BackupError } from "../runtime/backup-error.ts";
import type { NodeId } from "../runtime/core.ts";
import { getUsableHeapBytes } from "../runtime/heap.ts";
import { resolveConfig } from "./config.ts";
import { applyRecords, prepareHandlers, replayLog } from "./create-core.ts";
import { joinFragmentRuns } from "./fragments.ts";
import { SharedChunksError, UnsavableStateError } from "./machine/capture.ts";
import type { NodeMemory } from "./node-memory.ts";
import type { BackupSource, LogRank, Protocol } from "./protocol.ts";
import { applyRestoreMarker, type RestoreMarker } from "./restore-marker.ts";
import { ORIGIN_DIGITS } from "./restored-numbers.ts";
import { fitRetentionToHeap } from "./retention.ts";
import type { AnyHandlers } from "./runner.ts";
import type { Schema, Tagged } from "./schema.ts";
import { replayWithSkips, WriteFilter } from "./skip-commands.ts";
import { orderForReplay, takeCheckpoint } from "./streamed-checkpoint.ts";
import { ReplicaMonitor } from "./supervisor/replica-monitor.ts";
import { systemEnvironment } from "./system-environment.ts";
import { reiterable } from "./values.ts";

export interface LoadedBackup {
  readonly file: string;
  readonly header: BackupHeader;
  /** It is iterated several times. */
  readonly records: Iterable<Tagged>;
}

/** The node to restore, and its new cluster. */
export interface RestoreTarget {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly cluster: string;
  /** The nodes with their addresses, as `a=host:port`. */
  readonly members: readonly string[];
}

export interface RestoredLog {
  /** The backups that the state came from. */
  readonly used: readonly LoadedBackup[];
  readonly origin: string;
  readonly entries: number;
  readonly term: number;
  readonly warnings: readonly string[];
  readonly records: Iterable<Tagged>;
}

/**
 * The order of `backups` does not matter. `skip` lists the entries whose commands throw.
 * @throws BackupError if they cannot be restored.
 */
export const restoreLog = <W extends Schema, S>(
  protocol: Protocol<W, S>,
  backups: readonly LoadedBackup[],
  target: RestoreTarget,
  skip: readonly number[] = [],
): RestoredLog => {
  const ordered = backups
    .map((backup) => ({ ...backup, records: toReplayOrder(backup.records) }))
    .sort((a, b) => compareInOrder([a.header.id], [b.header.id]));
  for (const { records, header } of ordered) protocol.backup?.requireData?.(records, header.node);
  const { used, records }: Choice =
    ordered.length === 1
      ? { used: ordered, records: ordered[0].records }
      : chooseLogs(protocol, ordered, target);
  const { node, committed } = used[0].header;
  const source: BackupSource = { node, committed: used.length === 1 ? committed : null };
  const identity = [used.map(({ header }) => header.id), target.cluster, target.members.toSorted()];
  // Nodes that skip different entries have different states, and must not form a cluster.
  if (skip.length > 0) identity.push([...new Set(skip)].map(String).sort());
  const hash = createHash("sha256").update(JSON.stringify(identity)).digest("hex");
  const origin = hash.slice(0, ORIGIN_DIGITS);

  const { result, skipped } = replayWithSkips(skip, (filter) => {
    const { handlers, memory, position } = replayBackup(protocol, records, target, filter);
    const ranks = Object.values(protocol.backup?.rank?.(memory.state, source, records) ?? {});
    const { nodes } = target;
    const marker: RestoreMarker = { type: "$restored", position, source, nodes, origin };
    const entries = applyRestoreMarker(handlers, memory, marker);
    return { handlers, memory, ranks, marker, entries };
  });
  const { handlers, memory, ranks, marker, entries } = result;
  const term = Math.max(0, ...ranks.map((rank) => rank.term));
  const warnings = [
    ...ranks.flatMap(({ warning }) => warning ?? []),
    ...skipped.map(({ index, message }) => `Skipped in entry ${index}: ${message}.`),
  ];

  const checkpoint = reiterable(() => takeCheckpoint(handlers, memory.state));
  const problem = findSaveProblem(checkpoint);
  if (problem === undefined) return { used, origin, entries, term, warnings, records: checkpoint };
  if (skipped.length > 0)
    throw new BackupError(
      `${problem} Without a snapshot, the new node would run the skipped commands again. Restore with an \`apply\` that checks for them`,
    );
  warnings.push(`${problem} The node got the backup's whole log instead, so nothing is lost.`);
  return { used, origin, entries, term, warnings, records: concatenate(records, [marker]) };
};

/** Returns the records of a stored log as the protocol must apply them. */
export const toReplayOrder = (records: Iterable<Tagged>): Iterable<Tagged> =>
  orderForReplay(reiterable(() => joinFragmentRuns(records)));

/** Rebuilds a backed-up state from records in replay order. `position` is their number. */
export const replayBackup = <W extends Schema, S>(
  protocol: Protocol<W, S>,
  records: Iterable<Tagged>,
  { self, nodes }: Pick<RestoreTarget, "self" | "nodes">,
  filter: WriteFilter = new WriteFilter(),
): { handlers: AnyHandlers<S>; memory: NodeMemory<S>; position: number } => {
  const config = resolveConfig(protocol, { nodes });
  const handlers = prepareHandlers(protocol);
  const initial = () =>
    protocol.backup?.initial?.(config, self, records) ?? handlers.initial(config, self);
  const memory = replayLog({ ...handlers, initial }, config, self, { lsn: 0, records: [] });
  // With a monitor, a replica is bounded and saved as on a running node.
  fitRetentionToHeap(getUsableHeapBytes());
  const views = protocol.replicas?.(memory.state) ?? [];
  for (const [replica, view] of views.entries())
    filter.attach(
      new ReplicaMonitor(view, self, false, () => undefined, views.length, systemEnvironment),
      replica,
    );
  return { handlers, memory, position: applyRecords(handlers, memory, records) };
};

/** Takes a checkpoint without keeping it, because its last chunk may be the one that fails. */
const findSaveProblem = (checkpoint: Iterable<Tagged>): string | undefined => {
  try {
    for (const _ of checkpoint);
    return undefined;
  } catch (error) {
    if (error instanceof SharedChunksError) return findSaveProblem(checkpoint);
    if (error instanceof UnsavableStateError) return error.message;
    throw error;
  }
};

const concatenate = <T>(...lists: Iterable<T>[]): Iterable<T> =>
  reiterable(function* () {
    for (const list of lists) yield* list;
  });

// Choosing among several backups.

interface Choice {
  readonly used: readonly LoadedBackup[];
  readonly records: Iterable<Tagged>;
}

/** One backup's copy of a replicated log. */
interface LogCopy extends LogRank {
  readonly log: string;
  readonly backup: LoadedBackup;
}

const chooseLogs = <W extends Schema, S>(
  protocol: Protocol<W, S>,
  backups: readonly LoadedBackup[],
  target: RestoreTarget,
): Choice => {
  requireSameCluster(backups);
  requireSharedLineage(backups);
  const { rank, logOf = () => "", mergeVotes } = protocol.backup ?? {};
  if (rank === undefined)
    throw new BackupError(`${protocol.name} cannot compare backups. Pass only one`);
  const copies = backups.flatMap((backup): LogCopy[] => {
    const { state } = replayBackup(protocol, backup.records, target).memory;
    return Object.entries(rank(state, backup.header, backup.records)).map(([log, copy]) => ({
      ...copy,
      log,
      backup,
    }));
  });
  copies.sort((a, b) => compareInOrder(a.order, b.order));
  // For each log, a more recent copy replaces the ones before it.
  const best = new Map(copies.map(({ log, backup }) => [log, backup]));
  const chosen = new Set(best.values());
  const votes = mergeVotes?.(copies.flatMap((copy) => copy.votes ?? [])) ?? [];
  const voters = copies.filter((copy) => copy.votes?.length).map(({ backup }) => backup);
  const records = reiterable(function* () {
    for (const backup of chosen)
      for (const record of backup.records) if (best.get(logOf(record)) === backup) yield record;
    yield* votes;
  });
  return { used: [...new Set([...chosen, ...voters])], records };
};

const compareInOrder = (a: LogRank["order"], b: LogRank["order"]): number => {
  const at = a.findIndex((value, i) => value !== b[i]);
  return at < 0 ? 0 : a[at] < b[at] ? -1 : 1;
};

/** Terms and indexes of different clusters cannot be compared. */
const requireSameCluster = (backups: readonly LoadedBackup[]): void => {
  for (const field of ["cluster", "origin"] as const) {
    const [first, ...others] = backups.filter(({ header }) => header[field] !== undefined);
    const other = others.find(({ header }) => header[field] !== first.header[field]);
    if (other !== undefined)
      throw new BackupError(
        `${first.file} and ${other.file} are from different clusters, or from before and after a restore. Pass only backups of one cluster`,
      );
  }
};

/** Most clusters have the default name, but only the nodes of one cluster know the same disks. */
const requireSharedLineage = (backups: readonly LoadedBackup[]): void => {
  // A restored node that has met no peer holds only what its origin, which all share, gave it.
  const comparable = backups.filter(
    ({ header: { lineage, origin } }) => lineage !== undefined && !(origin && lineage.length <= 1),
  );
  // A set also visits what is added during the loop.
  const related = new Set(comparable.slice(0, 1));
  for (const { header } of related)
    for (const other of comparable)
      if (other.header.lineage?.some((id) => header.lineage?.includes(id))) related.add(other);
  const stranger = comparable.find((backup) => !related.has(backup));
  if (stranger !== undefined)
    throw new BackupError(
      `${comparable[0].file} and ${stranger.file} are from different clusters, or one is from a node that never reached its peers. Pass only backups of one cluster's working nodes`,
    );
};
