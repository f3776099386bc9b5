/**
 * Raft with reads by read index. The leader notes its commit index, and answers once a majority has confirmed since then that
 * it still leads.
 *
 * Source:     Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 6.4.
 * Simplified: See reads.ts.
 */
import { spec } from "../../../language/index.ts";
import { initOf, variantOf } from "../../../variant.ts";
import { createQuorumRule, type Membership } from "./configuration.ts";
import type { Raft } from "./extend.ts";
import { confirm, hasCommittedInItsTerm, type Reads, stopReading, withReads } from "./reads.ts";

export const withReadIndex = (raft: Raft, constants: Reads & Membership) => {
  const base = withReads(raft, constants);
  const Server = base.state.server.keys;
  const isQuorum = createQuorumRule(Server, constants);

  const variant = spec({
    name: "raft",
    state: base.state,
    symmetric: [Server],
    init: initOf(base),

    actions: {
      ...base.actions,

      beginRead: {
        params: { i: Server },
        by: "i",
        guard: {
          leader: (s, { i }) => s.server[i].role === "leader" && !s.server[i].reading,
          ownTermCommitted: (s, { i }) => hasCommittedInItsTerm(s.server[i]),
        },
        effect: (s, { i }) => {
          s.server[i].reading = true;
          s.server[i].readIndex = s.server[i].commitIndex;
          s.server[i].heardFrom.assign([i]);
          s.history.reads[i].mustSee = s.history.committed.length;
          s.history.reads[i].saw = null;
        },
      },

      confirmLeadership: {
        params: { i: Server, j: Server },
        by: "i",
        guard: (s, { i, j }) => i !== j && s.server[i].reading && s.server[j].currentTerm <= s.server[i].currentTerm,
        effect: (s, { i, j }) => confirm(s, i, j, Server),
      },

      serveRead: {
        params: { i: Server },
        by: "i",
        guard: {
          reading: (s, { i }) => s.server[i].reading,
          heardFromMajority: (s, { i }) => isQuorum(s.server[i].log, (j) => s.server[i].heardFrom.has(j)),
        },
        effect: (s, { i }) => {
          s.history.reads[i].saw = s.server[i].readIndex;
          stopReading(s, i);
        },
      },
    },
  });

  return variantOf(base, variant);
};
