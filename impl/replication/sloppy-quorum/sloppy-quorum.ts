/**
 * A key-value store that takes writes though replicas are down, since other nodes stand in for them.
 *
 * A ring says which nodes keep a key, in each data centre. Each command says how many of them must answer: `one`, `quorum`, `all` or
 * `local-quorum`. For a replica that does not answer, the next node on the ring takes the copy, with a hint that says for whom it is,
 * and hands it off when the replica is back. It counts for writes, and is not asked by reads. So a read can miss a write until then.
 * With `sloppy` off nobody counts but the replicas, and with the level `quorum` each key is linearizable.
 *
 * Source:     DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007, sections 4.3 to 4.6; the levels are those
 *             of Apache Cassandra, documentation, "Dynamo", section "Tunable Consistency".
 * Spec:       specs/replication/sloppy-quorum.ts, and specs/replication/consistency-levels.ts for what pairs of levels promise.
 * Simplified: Of concurrent writes the last one wins; `multi-leader.ts` keeps both. A write whose node crashes amid it may stay on some
 *             replicas only, until a read finds it. Keys that were deleted are remembered for ever. The nodes are fixed.
 */
import { dictionary } from "../../kit/fields.ts";
import { protocol } from "../../kit/protocol.ts";
import { beginOperation, onFound, onStored, onTimeout, storeHint } from "./coordinator.ts";
import {
  type Copy,
  isLater,
  NO_COPY,
  type SloppyQuorumNode,
  type SloppyQuorumState,
  sloppyQuorumSchema,
} from "./schema.ts";

/** Copies that are handed off to a node at a time. */
const MAX_HANDOFF_BATCH = 100;

export const sloppyQuorum = protocol(
  { name: "sloppy-quorum", version: 1, schema: sloppyQuorumSchema },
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
      for (const [replica, some] of Object.entries(hints))
        for (const [key, copy] of Object.entries(some))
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
        if (node.state.hints[from]?.[key]?.by === by)
          node.append({ type: "HandedOff", replica: from, key });
      },

      // The node that the client has asked.
      Found: (node, { id, copy }, from) => onFound(node, id, copy, from),
      Stored: (node, { id, replica }) => onStored(node, id, replica),
    },

    expire: {
      patience: (node, { id }) => onTimeout(node, id),
      handoff: (node) => {
        for (const [replica, some] of Object.entries(node.state.hints))
          for (const [key, copy] of Object.entries(some).slice(0, MAX_HANDOFF_BATCH))
            node.send(replica, { type: "HandOff", key, copy });
        node.expireIn({ type: "handoff" }, node.config.handoff);
      },
    },
    standing: ({ copies, hints }) => {
      const kept = Object.values(hints).reduce((sum, some) => sum + Object.keys(some).length, 0);
      return {
        role: "replica",
        also: { keys: Object.keys(copies).length, "kept for others": kept },
      };
    },
  },
);

const storeIfLater = (node: SloppyQuorumNode, key: string, copy: Copy): void => {
  if (isLater(copy, node.state.copies[key] ?? NO_COPY)) node.append({ type: "Stored", key, copy });
};
