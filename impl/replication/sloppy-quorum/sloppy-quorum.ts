/**
 * A key-value store with sloppy quorums and hinted handoff. It accepts writes while replicas are
 * down, because other nodes stand in for them.
 *
 * In each data centre, a hash ring assigns keys to replicas (`placement.ts`). Each command names
 * how many must answer: `one`, `quorum`, `all` or `local-quorum` (`coordinator.ts`). If a replica
 * does not answer, the next node on the ring stores the copy as a hint, and hands it off when the
 * replica is back. A stand-in counts for writes but is not read, so a read can miss a write until
 * the handoff. With `sloppy` off, only replicas count, and at level `quorum` each key is
 * linearizable.
 *
 * Source:     DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007,
 *             sections 4.3 to 4.6. The levels are from Apache Cassandra's documentation, "Dynamo",
 *             section "Tunable Consistency".
 * Spec:       specs/replication/sloppy-quorum/hinted-handoff.ts, which random runs follow step by
 *             step. Beside it, sloppy-quorum.ts has the liveness of handoff, and
 *             consistency-levels.ts the guarantees of each pair of levels.
 * Simplified: The last of two concurrent writes wins; `multi-leader.ts` keeps both. If a
 *             coordinator crashes during a write, only some replicas may have it until a read finds
 *             it. Tombstones are never removed. The membership is fixed.
 */

import { dictionary } from "../../kit/fields.ts";
import { protocol } from "../../kit/protocol.ts";
import { defineLimit } from "../../runtime/limit.ts";
import { beginOperation, onFound, onStored, onTimeout, storeHint } from "./coordinator.ts";
import { fixPlacement } from "./placement.ts";
import {
  type Copy,
  isLater,
  NO_COPY,
  type SloppyQuorumNode,
  type SloppyQuorumState,
  sloppyQuorumSchema,
} from "./schema.ts";

/** Maximum number of hints that one round leaves unconfirmed at a replica. */
const MAX_HANDOFF_BATCH = defineLimit("sloppy-quorum.maxHandoffBatch", 100, { tiny: 1 });

/** A key-value store in which other nodes stand in for replicas that are down. */
export const sloppyQuorum = protocol(
  { name: "sloppy-quorum", version: 1, schema: sloppyQuorumSchema, fixedSettings: fixPlacement },
  {
    initial: (): SloppyQuorumState => ({
      copies: dictionary(),
      hints: dictionary(),
      operations: dictionary(),
    }),
    start: (node) => node.expireIn({ type: "handoff" }, node.config.handoff),

    apply: {
      Stored: (state, { key, copy }) => {
        state.copies[key] = copy;
      },
      Hinted: (state, { replica, key, copy }) => {
        state.hints[replica] ??= dictionary();
        state.hints[replica][key] = copy;
      },
      HandedOff: (state, { replica, key }) => {
        delete state.hints[replica]?.[key];
      },
    },
    *checkpoint({ copies, hints }) {
      for (const [key, copy] of Object.entries(copies)) yield { type: "Stored", key, copy };
      for (const [replica, byKey] of Object.entries(hints))
        for (const [key, copy] of Object.entries(byKey))
          yield { type: "Hinted", replica, key, copy };
    },

    serve: {
      get: (node, { key, level }, request) =>
        beginOperation(node, { key, level, write: null }, request),
      put: (node, { key, level, value, now = 0 }, request) =>
        beginOperation(node, { key, level, write: { value, now } }, request),
      delete: (node, { key, level, now = 0 }, request) =>
        beginOperation(node, { key, level, write: { value: null, now } }, request),
    },

    receive: {
      // A replica.
      Read: (node, { id, key }, from) =>
        node.send(from, { type: "Found", id, copy: node.state.copies[key] ?? NO_COPY }),
      Store: (node, { id, key, copy }, from) => {
        storeIfLater(node, key, copy);
        node.send(from, { type: "Stored", id, replica: node.self });
      },
      HandOff: (node, { key, copy }, from) => {
        storeIfLater(node, key, copy);
        node.send(from, { type: "HandedOff", key, by: copy.by });
      },

      // A node that stands in.
      StandIn: (node, { id, key, copy, replica }, from) => {
        storeHint(node, replica, key, copy);
        node.send(from, { type: "Stored", id, replica });
      },
      HandedOff: (node, { key, by }, from) => {
        if (node.state.hints[from]?.[key]?.by !== by) return;
        node.append({ type: "HandedOff", replica: from, key });
        sendNextHint(node, from);
      },

      // The coordinator.
      Found: (node, { id, copy }, from) => onFound(node, id, copy, from),
      Stored: (node, { id, replica }) => onStored(node, id, replica),
    },

    expire: {
      patience: (node, { id }) => onTimeout(node, id),
      handoff: (node) => {
        startHandoff(node);
        node.expireIn({ type: "handoff" }, node.config.handoff);
      },
    },
    status: ({ copies, hints }) => {
      const hintCount = Object.values(hints).reduce(
        (sum, byKey) => sum + Object.keys(byKey).length,
        0,
      );
      return {
        role: "replica",
        also: { keys: Object.keys(copies).length, "kept for others": hintCount },
      };
    },
  },
);

/** Sends the first hints. Each confirmation releases one more, so a replica sets its own pace. */
const startHandoff = (node: SloppyQuorumNode): void => {
  const { state } = node;
  delete state.unsentHints;
  for (const [replica, byKey] of Object.entries(state.hints)) {
    const keys = Object.keys(byKey);
    for (const key of keys.splice(0, MAX_HANDOFF_BATCH.value))
      node.send(replica, { type: "HandOff", key, copy: byKey[key] });
    if (keys.length === 0) continue;
    state.unsentHints ??= dictionary();
    state.unsentHints[replica] = keys.reverse();
  }
};

const sendNextHint = (node: SloppyQuorumNode, replica: string): void => {
  const { hints, unsentHints } = node.state;
  const keys = unsentHints?.[replica] ?? [];
  for (let key = keys.pop(); key !== undefined; key = keys.pop()) {
    const copy = hints[replica][key];
    // A late confirmation from an earlier round may have removed the hint.
    if (copy !== undefined) return node.send(replica, { type: "HandOff", key, copy });
  }
};

const storeIfLater = (node: SloppyQuorumNode, key: string, copy: Copy): void => {
  if (isLater(copy, node.state.copies[key] ?? NO_COPY)) node.append({ type: "Stored", key, copy });
};
