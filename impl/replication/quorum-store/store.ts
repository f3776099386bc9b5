/**
 * A replicated key-value store of quorums. Every node holds a copy of every key and coordinates operations for clients: a write
 * asks R replicas for the version, goes one beyond, and waits until W have the new copy on disk; a read asks R, returns the
 * newest copy, and with write-back first waits until W have it. Where R + W > N a read sees the latest acknowledged write, and
 * with write-back the store is linearizable, key by key.
 *
 * Spec:   specs/replication/quorum-register.ts, for one key; the sources are named there.
 * Beyond: Coordinators that crash, and whose names for operations and versions must not come again (`Started` in the log);
 *         messages that are lost and doubled, hence tries by timer and replies told apart by operation; catching up; a log
 *         that starts over; clients that ask twice.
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
import { quorumStoreConfig } from "./config.ts";
import { onReply, onTimeout } from "./coordinator.ts";
import { ABSENT, type Copy, getStored, isNewer, maxVersion, type Version } from "./copies.ts";
import { isListing, onListingTimeout } from "./listing.ts";
import { onAsk, onRepair, onStore } from "./replica.ts";
import { onRequest } from "./requests.ts";
import { quorumRules } from "./rules.ts";
import { quorumStoreSchema } from "./schema.ts";
import type { Replica } from "./state.ts";
import { isBound, isCommand, isMessage, isOnce, isResult } from "./validation.ts";
import { createWrite, replayWrites, withWrite } from "./writes.ts";

/** Its default is a majority, which `quorumStoreConfig` fills in. */
const quorum = natural.optional() as z.ZodType<number, number | undefined>;
const { nodes: _, ...settings } = quorumStoreSchema.config;

export const store = protocol(
  {
    name: "quorum-store",
    version: 2,
    schema: frozenSchema({
      ...quorumStoreSchema,
      config: { ...settings, read: quorum, write: quorum },
      // Only a node itself says this, so the checks do not know it.
      messages: { ...quorumStoreSchema.messages, Missed: { node } },
    }),
    configure: quorumStoreConfig,
    checks: { isMessage, isCommand, isResult },
    repeatable: true,
    repeats: { isBound, isOnce },
    shares: true,
  },
  {
    initial: (config, self): Replica => {
      if (!config.nodes.includes(self))
        throw new RangeError(
          `${JSON.stringify(self)} is none of the nodes ${config.nodes.join(", ")}`,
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
      Copy: (state, { key, copy, promised }, at = 0) => applyCopy(state, key, copy, promised, at),
      Promised: (state, { key, version }, at = 0) => applyCopy(state, key, null, version, at),
      Write: (state, record, at = 0) => {
        state.writes = withWrite(
          state.writes,
          createWrite(record, at),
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
    isLong: needsCheckpoint,

    serve: (node, command, { session, seq }) => onRequest(node, { session, seq, command }),

    refuses: ({ config }, _, from) =>
      config.nodes.includes(from) ? undefined : `${JSON.stringify(from)} is none of the replicas`,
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
    // A `cas` names two values.
    longestCommand: ({ limits }) => 2 * limits.value,
    standing: ({ joining, keys, catchUp, operations }) => ({
      role: joining === null ? "replica" : "joining",
      also: {
        keys,
        "catching up with": catchUp.length,
        operations: Object.keys(operations).length,
      },
    }),
  },
);

/** Of the copies on disk the newest counts. One that is being appended the replica has compared already. */
const applyCopy = (
  state: Replica,
  key: string,
  given: Copy | null,
  promise: Version | undefined,
  lsn: Lsn,
): void => {
  const before = getStored(state.copies, key);
  if (before === undefined) state.keys++;
  const held = before?.copy ?? ABSENT;
  const copy = given !== null && (lsn > 0 || isNewer(given, held)) ? given : held;
  const promised = maxVersion(before?.promised, promise);
  state.copies = setValueCopyOnWrite(
    state.copies,
    key,
    promised ? { copy, lsn, promised } : { copy, lsn },
  );
};
