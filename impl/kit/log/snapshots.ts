// Saves and loads a replica: its machine's state, and the results that it keeps for retries.
//
// A small replica is saved as two plain values, which all releases read. A running node streams a
// larger one as parts of JSON text, from a capture that later commands do not affect. The parts are
// logged as `SnapshotPart` records, and the protocol's own snapshot record then holds `STREAMED` in
// place of the two values.

import { z } from "zod";
import { defineLimit } from "../../runtime/limit.ts";
import { undraft } from "../../runtime/plain-data.ts";
import { dictionary, natural } from "../fields.ts";
import { addFragment, type Fragment, splitValue } from "../fragments.ts";
import {
  type Alias,
  describeAlias,
  inspectJson,
  type SeenObjects,
  SharedChunksError,
  startIterating,
  trackObjectsWeakly,
  UnsavableStateError,
} from "../machine/capture.ts";
import { getMetadata, METADATA_SESSION, replaceMetadata } from "../machine/metadata.ts";
import { applyRepairs, type Repair } from "../machine/repairs.ts";
import {
  getContext,
  getObserver,
  markRestored,
  type Replica,
  ReplicaError,
} from "../machine/replica.ts";
import {
  MAX_PART_INTERVAL_MS,
  type Manifest,
  type PartialReplica,
  type SnapshotPart,
} from "../machine/snapshot-parts.ts";
import {
  getActiveMachine,
  getActiveVersion,
  requireVersion,
  storeVersion,
  versionOf,
} from "../machine/versions.ts";
import { type AnyStateMachine, toPlainState } from "../state-machine.ts";
import { deepCopy, estimateSize } from "../values.ts";
import { isImpliedRepair, restorePrototypes } from "./prototypes.ts";
import { type SessionTable, withoutRing, withoutRings } from "./sessions.ts";

/** A replica as it appears in a message or record. */
export interface SavedReplica {
  readonly machine?: unknown;
  readonly answered?: unknown;
}

/** Stands for the replica whose parts came before. */
export const STREAMED = { machine: null, answered: null } as const;

/**
 * The record for one part of a snapshot, to add to a schema's `records`. `at` counts the parts from
 * 0.
 */
export const snapshotPartRecord = { SnapshotPart: { at: natural, text: z.string() } };

/** Many small items take longer to handle than their size suggests. */
const MAX_ITEMS_PER_PART = defineLimit("snapshots.maxItemsPerPart", 2_000, { tiny: 1 });

/** The first part has `header`, and each later one has at most one of the next three fields. */
interface PartContents {
  readonly header?: { readonly manifest: Manifest; readonly isChunked: boolean };
  readonly results?: readonly (readonly [session: string, key: string, value: unknown])[];
  readonly repairs?: readonly Repair[];
  readonly items?: readonly unknown[];
  /** If the items are chunks, their repairs. */
  readonly itemRepairs?: readonly Repair[];
}

// Saving.

export type CapturedReplica =
  | { readonly saved: { readonly machine: unknown; readonly answered: SessionTable } }
  | { readonly parts: Iterable<string> };

/**
 * Captures a replica. It returns parts if `maxUnstreamedSize` is set and the replica exceeds it.
 * @throws UnsavableStateError now, or while the parts are read.
 */
export const captureReplica = (
  replica: Replica,
  machine: AnyStateMachine,
  maxUnstreamedSize: number | undefined,
): CapturedReplica => {
  const observer = getObserver(replica);
  if (observer === undefined) return captureSimulatedReplica(replica, machine);
  const { sizes } = observer.environment;
  const { partSize } = sizes;
  try {
    const active = getActiveMachine(replica, machine);
    const canStream = maxUnstreamedSize !== undefined;
    const sessionTimes = observer.sessions.sampleTimes();
    if (canStream && active.chunks !== undefined && !getContext(replica).hasSharedChunks) {
      if (isLarger(active.chunks.save(replica.machine), sizes.maxUnstreamedSize)) {
        const chunks = startIterating(active.chunks.save(replica.machine));
        const header = {
          manifest: { ...createManifest(active, []), sessionTimes },
          isChunked: true,
        };
        return streamReplica(
          replica,
          header,
          groupChunks(replica, active, chunks, partSize),
          partSize,
        );
      }
    }
    const state = toPlainState(undraft(replica.machine));
    const { size, aliases, repairs, needsText } = inspectJson(active, state, { isExact: true });
    if (aliases.length > 0) observer.warnOnce("alias", describeAlias(active, aliases[0]));
    observer.reportUnsavable(undefined);
    const manifest = { ...createManifest(active, aliases), sessionTimes };
    if (
      canStream &&
      (needsText ||
        size > maxUnstreamedSize ||
        isLarger(listResults(replica.answered), maxUnstreamedSize))
    ) {
      const header = { manifest: { ...manifest, repairs: [] }, isChunked: false };
      return streamReplica(
        replica,
        header,
        splitState(deepCopy(state), repairs, partSize),
        partSize,
      );
    }
    const answered = withoutRings(copySessions(replica));
    storeManifest(answered, { ...manifest, repairs: [...repairs] });
    return { saved: { machine: state, answered } };
  } catch (error) {
    if (error instanceof UnsavableStateError) observer.reportUnsavable(error.message);
    throw error;
  }
};

const UNTRACKED: SeenObjects = { get: () => undefined, set: () => undefined };

/** A pure core freezes and shares objects itself, so neither is recorded. */
const captureSimulatedReplica = (replica: Replica, machine: AnyStateMachine): CapturedReplica => {
  const active = getActiveMachine(replica, machine);
  const state = toPlainState(undraft(replica.machine));
  const inspection = inspectJson(active, state, { isExact: true, seen: UNTRACKED });
  const repairs = inspection.repairs.filter(([, kind]) => kind !== "frozen");
  const initial: unknown = active.initial();
  const answered = withoutRings(replica.answered);
  // The checker's states stay smaller without a manifest.
  if (versionOf(machine) > 1 || !repairs.every((repair) => isImpliedRepair(initial, repair)))
    storeManifest(answered, { ...createManifest(active, []), repairs });
  return { saved: { machine: state, answered } };
};

const storeManifest = (answered: SessionTable, manifest: Manifest): void => {
  replaceMetadata({ answered }, { ...getMetadata({ answered }), manifest });
};

/** Receives records that a checkpoint writes gradually, before its other records. */
export type StreamParts = (records: Iterable<SnapshotPart>) => void;

/**
 * Returns a replica in the form for a record or message. Without `stream` it is never streamed, and
 * without `machine` it is not checked either.
 */
export const saveReplica = (
  replica: Replica,
  machine?: AnyStateMachine,
  stream?: StreamParts,
): { readonly machine: unknown; readonly answered: unknown } => {
  if (machine === undefined)
    return { machine: replica.machine, answered: withoutRings(replica.answered) };
  const maxSize = stream && getObserver(replica)?.environment.sizes.maxUnstreamedSize;
  const captured = captureReplica(replica, machine, maxSize);
  if ("saved" in captured) return captured.saved;
  stream?.(toRecords(captured.parts));
  return STREAMED;
};

function* toRecords(parts: Iterable<string>): Iterable<SnapshotPart> {
  let at = 0;
  for (const text of parts) yield { type: "SnapshotPart", at: at++, text };
}

const createManifest = (active: AnyStateMachine, aliases: readonly Alias[]): Manifest => ({
  version: versionOf(active),
  fields: listFields(active.initial()),
  aliases,
});

const listFields = (state: unknown): string[] =>
  typeof state === "object" && state !== null && !Array.isArray(state) ? Object.keys(state) : [];

const isLarger = (items: Iterable<unknown>, maxSize: number): boolean => {
  let size = 0;
  for (const item of items) {
    size += estimateSize(item);
    if (size > maxSize) return true;
  }
  return false;
};

function* listResults(answered: SessionTable): Iterable<[string, string, unknown]> {
  for (const session in answered)
    for (const [key, value] of Object.entries(withoutRing(answered[session])))
      yield [session, key, value];
}

/** A snapshot keeps this order, so that a node that loads it knows which sessions to evict first. */
function* listSessionsByUse(replica: Replica): Iterable<string> {
  const uses = getObserver(replica)?.sessions;
  for (const session of uses?.list() ?? []) if (session in replica.answered) yield session;
  for (const session in replica.answered) if (!uses?.has(session)) yield session;
}

/** Results never change, so only the containers around them are copied. */
const copySessions = (replica: Replica): SessionTable => {
  const { answered } = replica;
  const copy: SessionTable = dictionary();
  for (const session of listSessionsByUse(replica)) {
    const results: SessionTable[string] & { ring?: unknown[] } = { ...answered[session] };
    if (results.ring !== undefined) results.ring = [...results.ring];
    copy[session] = session === METADATA_SESSION ? deepCopy(results) : results;
  }
  return copy;
};

const streamReplica = (
  replica: Replica,
  header: PartContents["header"],
  contents: Iterable<PartContents>,
  partSize: number,
): CapturedReplica => {
  const answered = copySessions(replica);
  function* generateParts(): Iterable<string> {
    try {
      yield JSON.stringify({ header });
      for (const results of groupBySize(listResults(answered), partSize))
        yield JSON.stringify({ results });
      for (const part of contents) yield JSON.stringify(part);
    } catch (error) {
      if (error instanceof UnsavableStateError && !(error instanceof SharedChunksError))
        getObserver(replica)?.reportUnsavable(error.message);
      throw error;
    }
  }
  return { parts: generateParts() };
};

function* splitState(
  state: unknown,
  allRepairs: readonly Repair[],
  partSize: number,
): Iterable<PartContents> {
  for (const items of groupBySize(splitValue(state, partSize), partSize)) yield { items };
  for (const repairs of groupBySize(allRepairs, partSize)) yield { repairs };
}

function* groupChunks(
  replica: Replica,
  active: AnyStateMachine,
  chunks: Iterable<unknown>,
  partSize: number,
): Iterable<PartContents> {
  const seen = trackObjectsWeakly();
  for (const items of groupBySize(chunks, partSize)) {
    const itemRepairs: Repair[] = [];
    for (const [i, chunk] of items.entries()) {
      const { aliases, repairs } = inspectJson(active, chunk, {
        root: "chunk",
        isExact: true,
        seen,
      });
      if (aliases.length > 0) abandonChunks(replica, active);
      // `load` may edit a chunk, so it gets its own copy of a frozen object.
      for (const [path, ...repair] of repairs)
        if (repair[0] !== "frozen" && repair[0] !== "alias")
          itemRepairs.push([[i, ...path], ...repair]);
    }
    yield itemRepairs.length === 0 ? { items } : { items, itemRepairs };
  }
}

const abandonChunks = (replica: Replica, active: AnyStateMachine): never => {
  getContext(replica).hasSharedChunks = true;
  getObserver(replica)?.warnOnce(
    "shared chunks",
    `${active.name}: its chunks hold the same object twice. To keep it one object, snapshots copy the whole state instead, which pauses this node. Store an id in one of the places.`,
  );
  throw new SharedChunksError(active, "its chunks hold the same object twice");
};

function* groupBySize<T>(items: Iterable<T>, partSize: number): Iterable<T[]> {
  let [group, size]: [T[], number] = [[], 0];
  for (const item of items) {
    size += estimateSize(item);
    if (group.push(item) < MAX_ITEMS_PER_PART.value && size < partSize) continue;
    yield group;
    [group, size] = [[], 0];
  }
  if (group.length > 0) yield group;
}

// Loading.

/** The wait for the next part once the replica applies commands again, and so may need no more. */
const MAX_UNNEEDED_PART_INTERVAL_MS = defineLimit("snapshots.maxUnneededPartIntervalMs", 1_000, {
  tiny: 0,
});

/** Applies a `SnapshotPart` record. A part whose predecessors were compacted is ignored. */
export const applySnapshotPart = (
  replica: Replica,
  machine: AnyStateMachine,
  { at, text }: Omit<SnapshotPart, "type">,
): void => {
  if (at !== countReceivedParts(replica)) discardParts(replica);
  if (at !== countReceivedParts(replica)) return;
  const {
    header,
    results = [],
    repairs = [],
    items = [],
    itemRepairs = [],
  } = JSON.parse(text) as PartContents;
  const context = getContext(replica);
  if (header !== undefined) context.partial = beginReplica(replica, machine, header);
  const partial = context.partial as PartialReplica;
  for (const [session, key, value] of results) {
    partial.answered[session] ??= {};
    Reflect.set(partial.answered[session], key, value);
  }
  partial.manifest.repairs?.push(...repairs);
  for (const item of applyRepairs(items, itemRepairs))
    if (partial.isChunked) partial.active.chunks?.load(partial.state.root, item);
    else addFragment(partial.state, item as Fragment);
  partial.parts++;
  partial.updatedAt = context.observer?.environment.clock.monotonicMs() ?? 0;
  partial.index = context.observer?.index();
};

const beginReplica = (
  replica: Replica,
  machine: AnyStateMachine,
  { manifest, isChunked }: NonNullable<PartContents["header"]>,
): PartialReplica => {
  const active = requireVersion(replica, machine, manifest.version);
  if (isChunked && active.chunks === undefined)
    throw new ReplicaError(
      replica,
      `${machine.name}: the snapshot was written with \`chunks\`, which this node's version ${manifest.version} lacks. Add them again.`,
    );
  const state = { root: isChunked ? active.initial() : null };
  return { active, manifest, isChunked, state, answered: dictionary(), parts: 0, updatedAt: 0 };
};

export const countReceivedParts = (replica: Replica): number =>
  getContext(replica).partial?.parts ?? 0;

export const discardParts = (replica: Replica): void => {
  const context = getContext(replica);
  if (context.partial === undefined) return;
  context.partial = undefined;
  if (context.incoming?.state === "receiving") context.incoming.state = "abandoned";
};

/** Whether parts are still arriving. Those of a snapshot that was given up are discarded. */
export const isReceivingSnapshot = (replica: Replica): boolean => {
  const observer = getObserver(replica);
  const partial = observer && getContext(replica).partial;
  if (observer === undefined || partial === undefined) return false;
  const isNeeded = partial.index === observer.index();
  const timeoutMs = isNeeded ? MAX_PART_INTERVAL_MS.value : MAX_UNNEEDED_PART_INTERVAL_MS.value;
  if (observer.environment.clock.monotonicMs() - partial.updatedAt <= timeoutMs) return true;
  discardParts(replica);
  return false;
};

/**
 * Returns the fields with which a snapshot replaces those of `replica`.
 * @throws ReplicaError if this node's code does not fit the snapshot.
 */
export const loadReplica = (
  replica: Replica,
  machine: AnyStateMachine,
  saved: SavedReplica,
): Replica => {
  const { manifest, ...loaded } =
    saved.answered === null ? takeParts(replica) : splitManifest(saved);
  let version = getActiveVersion(loaded);
  // Only a manifest can vouch that a state has seen no command, and so has no version yet.
  if (version === undefined && manifest === undefined && versionOf(machine) > 1)
    storeVersion(loaded, (version = 1));
  const active = requireVersion(replica, machine, version ?? versionOf(machine));
  const initial: unknown = active.initial();
  if (manifest !== undefined && manifest.version !== versionOf(active)) loaded.machine = initial;
  else if (manifest !== undefined) {
    requireSameFields(replica, active, manifest, loaded.machine);
    const aliases = manifest.aliases.map(([path, original]): Repair => [path, "alias", original]);
    loaded.machine = applyRepairs(loaded.machine, aliases.concat(manifest.repairs ?? []));
  }
  if (manifest?.repairs === undefined) restorePrototypes(initial, loaded.machine);
  markRestored(replica, manifest?.sessionTimes);
  return loaded;
};

type LoadedReplica = Replica & { readonly manifest: Manifest | undefined };

const takeParts = (replica: Replica): LoadedReplica => {
  const { partial } = getContext(replica);
  if (partial === undefined)
    throw new ReplicaError(replica, "The log has a snapshot without its parts. Replace this node.");
  discardParts(replica);
  return { machine: partial.state.root, answered: partial.answered, manifest: partial.manifest };
};

const splitManifest = (saved: SavedReplica): LoadedReplica => {
  const answered: SessionTable = Object.assign(dictionary<never>(), saved.answered);
  const { manifest, ...rest } = getMetadata({ answered }) ?? {};
  replaceMetadata({ answered }, rest);
  return { machine: saved.machine, answered, manifest };
};

/** A field that was added to `initial` exists after a replay, but not after loading a snapshot. */
const requireSameFields = (
  replica: Replica,
  active: AnyStateMachine,
  { fields }: Manifest,
  state: unknown,
): void => {
  const missing = listFields(active.initial()).find(
    (field) => !fields.includes(field) && !Object.hasOwn(state as object, field),
  );
  if (missing !== undefined)
    throw new ReplicaError(
      replica,
      `${active.name}: \`initial\` has the new field ${missing}, which the stored state lacks. Raise \`version\` to ${versionOf(active) + 1}, pass the old machine as \`previous\`, and add the field in \`migrate\`. Nothing is lost.`,
    );
};
