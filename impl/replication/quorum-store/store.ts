/**
 * A key-value store replicated with read and write quorums. Every node holds a copy of every key,
 * and coordinates operations for clients.
 *
 * A write asks R replicas for the current version, increments it, and waits until W replicas have
 * the new copy on disk. A read asks R replicas and returns the newest copy. With write-back, it
 * first waits until W replicas have that copy. If R + W > N, a read sees the latest acknowledged
 * write, and with write-back each key is linearizable.
 *
 * This file wires up the handlers. `schema.ts` and `state.ts` declare the data. `requests.ts`
 * admits requests, `operations.ts`, `coordinator.ts` and `listing.ts` coordinate them, and
 * `replica.ts` answers coordinators. `catch-up.ts` and `joining.ts` recover missed data.
 * `lineage.ts` tells a `cas` that was outbid whether it won.
 * `small-writes.ts` covers writes whose own `w` is too small for a `cas` to see them.
 * `embedded.ts` is the API for programs.
 *
 * The code asks `rules.ts` at each of the protocol's decisions. For example, the coordinator calls
 * `rules.writeQuorum(stored, w)` to learn whether enough replicas have a write. These hooks let a
 * test seed a bug: it replaces one rule, and requires that a check notices. A node uses
 * `quorumRules` unless it is given others, so read those beside the code.
 *
 * Spec:   specs/replication/quorum-store/quorum-register.ts for reads and writes of one key, and
 *         quorum-cas.ts with compare-and-set. They name the sources.
 * Beyond: The specs take for granted that operation ids and versions never repeat, even after a
 *         crash (see the `Started` record). They have no retries, checkpoints or listings.
 */

import { natural, node, type z } from "../../kit/fields.ts";
import { inPages, protocol } from "../../kit/protocol.ts";
import { frozenSchema } from "../../kit/schema.ts";
import { setValueCopyOnWrite } from "../../runtime/buckets.ts";
import type { Lsn } from "../../runtime/core.ts";
import {
  beginCatchUp,
  onCopies,
  onList,
  onMissed,
  onPull,
  onVersions,
  retryCatchUp,
} from "./catch-up.ts";
import { createCheckpointPages, needsCheckpoint } from "./checkpoint.ts";
import { type QuorumStoreConfig, quorumStoreConfig } from "./config.ts";
import { onReply, onTimeout } from "./coordinator.ts";
import {
  ABSENT,
  type Copy,
  getStored,
  isNewer,
  type Lineage,
  maxVersion,
  type StoredCopy,
  type Version,
} from "./copies.ts";
import { describeJoinPosition } from "./joining.ts";
import { indexNewKey } from "./key-index.ts";
import { EMPTY_LINEAGE, forgetUpTo, getLineage } from "./lineage.ts";
import { isListing, onListingTimeout } from "./listing.ts";
import { onAsk, onRepair, onStore } from "./replica.ts";
import { onRequest } from "./requests.ts";
import { quorumRules } from "./rules.ts";
import { quorumStoreSchema } from "./schema.ts";
import type { Replica } from "./state.ts";
import { isBound, isCommand, isMessage, isOnce, isResult } from "./validation.ts";
import { createWrite, replayWrites, withWrite } from "./writes.ts";

/** The default is a majority, which `quorumStoreConfig` fills in. */
const quorum = natural.optional() as z.ZodType<number, number | undefined>;
const { nodes: _, ...settings } = quorumStoreSchema.config;

/** The quorum store as a kit protocol. `startStore` runs it. */
export const store = protocol(
  {
    name: "quorum-store",
    version: 2,
    schema: frozenSchema({
      ...quorumStoreSchema,
      config: { ...settings, read: quorum, write: quorum },
      // A node sends `Missed` only to itself, so the checks for network input reject it.
      messages: { ...quorumStoreSchema.messages, Missed: { node } },
    }),
    configure: quorumStoreConfig,
    checks: { isMessage, isCommand, isResult },
    repeatable: true,
    repeats: { isBound, isOnce },
    shares: true,
    sharedSettings: ({ read, write }: QuorumStoreConfig) => ({ read, write }),
    hasCaughtUp: ({ config, catchUp, joining, blocked = [] }: Replica) =>
      config.catchUp && catchUp.length === 0 && joining === null && blocked.length === 0,
  },
  {
    initial: (config, self): Replica => {
      if (!config.nodes.includes(self))
        throw new RangeError(
          `${JSON.stringify(self)} is not one of the nodes ${config.nodes.join(", ")}`,
        );
      return {
        config,
        copies: {},
        keys: 0,
        catchUp: [],
        joining: null,
        start: 0,
        startedAt: null,
        begun: 0,
        operations: {},
        changing: 0,
        listings: {},
        writes: replayWrites([], config.limits.writes),
      };
    },
    start: beginCatchUp,

    apply: {
      Started: (state, { start }) => {
        state.start = Math.max(state.start, start);
      },
      Copy: (state, { key, copy, promised }, lsn = 0) => applyCopy(state, key, copy, promised, lsn),
      Promised: (state, { key, version }, lsn = 0) => applyCopy(state, key, null, version, lsn),
      Write: (state, record, lsn = 0) => {
        state.writes = withWrite(
          state.writes,
          createWrite(record, lsn),
          state.config.limits.writes,
          setValueCopyOnWrite,
        );
      },
      Joining: (state, { start }) => {
        state.start = Math.max(state.start, start);
        state.joining = [];
      },
      Joined: (state) => {
        state.joining = null;
      },
    },
    ...inPages(createCheckpointPages(quorumRules)),
    needsCheckpoint,

    serve: (node, command, { session, seq }) => onRequest(node, { session, seq, command }),

    refuses: ({ config }, _, from) =>
      config.nodes.includes(from)
        ? undefined
        : `${JSON.stringify(from)} is not one of the replicas`,
    receive: {
      // The replica.
      Ask: (node, ask, from) => onAsk(node, from, ask),
      Store: (node, store, from) => onStore(node, from, store),
      Repair: onRepair,
      // The coordinator.
      Answer: (node, answer, from) => onReply(node, from, answer),
      Stored: (node, stored, from) => onReply(node, from, stored),
      // Catching up.
      List: (node, list, from) => onList(node, from, list),
      Versions: (node, versions, from) => onVersions(node, from, versions),
      Pull: (node, pull, from) => onPull(node, from, pull),
      Copies: (node, copies, from) => onCopies(node, from, copies),
      Missed: (node, missed, from) => onMissed(node, from, missed),
    },

    expire: {
      operation: (node, { number }) =>
        isListing(node, number) ? onListingTimeout(node, number) : onTimeout(node, number),
      catchUp: retryCatchUp,
    },

    missed: (node) => ({ type: "Missed", node }),
    replacing: (start) => ({ type: "Joining", start }),
    isRedundant: ({ write }) => write > 1,
    // A `cas` carries two values.
    longestCommand: ({ limits }) => 2 * limits.value,
    status: ({ config, joining, keys, catchUp, blocked = [], operations }) => ({
      role: joining === null ? "replica" : "joining",
      ...(joining !== null && { catchUpPosition: describeJoinPosition(joining, catchUp) }),
      also: {
        keys,
        "catching up with": catchUp.length,
        operations: Object.keys(operations).length,
        read: config.read,
        write: config.write,
        ...(blocked.length > 0 && {
          "blocked keys": blocked.length,
          "first blocked key": JSON.stringify(blocked[0]),
        }),
      },
    }),
  },
);

/**
 * Applies a `Copy` or `Promised` record. During replay, `lsn` is 0 and the newest copy wins. A copy
 * that is being appended has already been compared by the replica.
 */
const applyCopy = (
  state: Replica,
  key: string,
  incoming: Copy | null,
  promise: Version | undefined,
  lsn: Lsn,
): void => {
  const before = getStored(state.copies, key);
  if (before === undefined) state.keys++;
  const current = before?.copy ?? ABSENT;
  const copy = incoming !== null && (lsn > 0 || isNewer(incoming, current)) ? incoming : current;
  const promised = maxVersion(before?.promised, promise);
  const stored = promised ? { copy, lsn, promised } : { copy, lsn };
  const lineage = lsn > 0 ? findNextLineage(state, before, incoming) : EMPTY_LINEAGE;
  state.copies = setValueCopyOnWrite(
    state.copies,
    key,
    lineage === EMPTY_LINEAGE ? stored : { ...stored, lineage },
  );
  if (before === undefined) indexNewKey(state.copies, key);
  // A copy that the promise allows is newer than the one that it blocked.
  if (incoming !== null && state.blocked?.includes(key))
    state.blocked = state.blocked.filter((other) => other !== key);
};

/** A plain write leaves the lineage as it is. A replica that lost its disk has lost that too. */
const findNextLineage = (
  { joining }: Replica,
  before: StoredCopy | undefined,
  incoming: Copy | null,
): Lineage =>
  joining !== null && incoming !== null
    ? forgetUpTo(incoming.version)
    : (incoming?.lineage ?? getLineage(before));
