/**
 * Raft with batching and pipelining: the leader sends several entries at once, without waiting for earlier acknowledgements.
 *
 * Source:     Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 10.2.
 * Simplified: The leader may send any part of its log at any time, which covers every policy for choosing what to send.
 */
import { listOf, range, spec } from "../../../language/index.ts";
import { initOf, variantOf } from "../../../variant.ts";
import { type PlainRaft, receives, sendEntries } from "../raft.ts";
import { extendState, getEntryType, type Raft } from "./extend.ts";

export interface Pipelining {
  /** The leader sends up to this many entries at once, without waiting for responses. */
  readonly batch?: number;
}

export const withPipelining = (raft: Raft, { entries, batch = 1 }: PlainRaft & Pipelining) => {
  const Server = raft.state.server.keys;
  const base = extendState(raft, { sentEntries: listOf(getEntryType(raft), { atMost: batch }) });

  const variant = spec({
    name: "raft",
    state: base.state,
    symmetric: [Server],
    init: initOf(base),

    actions: {
      ...base.actions,

      streamEntries: {
        params: { i: Server, j: Server, prevLogIndex: range(0, entries), count: range(0, batch) },
        by: "i",
        guard: {
          leader: (s, { i, j }) => s.server[i].role === "leader" && i !== j,
          stored: (s, { i, prevLogIndex, count }) => prevLogIndex + count <= s.server[i].log.length,
        },
        effect: (s, { i, j, prevLogIndex, count }) => sendEntries(s, i, j, prevLogIndex, count),
      },

      /** A follower acknowledges its committed entries without checking them, because the leader must have them too. */
      acknowledgeCommitted: {
        ...receives(base.state.network.any("AppendEntriesRequest")),
        guard: (s, { m }) => {
          const { currentTerm, role, commitIndex } = s.server[m.to];
          return m.term === currentTerm && role === "follower" && m.prevLogIndex < commitIndex;
        },
        effect: (s, { m }) => {
          const matchIndex = s.server[m.to].commitIndex;
          s.network.reply(m, { type: "AppendEntriesResponse", term: m.term, success: true, matchIndex });
        },
      },
    },
  });

  return variantOf(base, variant);
};
