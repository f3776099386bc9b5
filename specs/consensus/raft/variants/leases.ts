/**
 * Raft with reads by lease. A majority promises the leader not to vote for a while. Until that time may have passed on any
 * clock, the leader answers reads without asking anyone. This is safe only if the clocks stay close, and if a server keeps its
 * promise across a restart.
 *
 * Source:     Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 6.4.
 * Simplified: It builds on coarse.ts, so no message is delayed. A promise is on disk. A real server may instead withhold its
 *             vote for a whole timeout after it restarts.
 */
import { spec } from "../../../language/index.ts";
import { initOf, variantOf } from "../../../variant.ts";
import type { ServerId } from "../raft.ts";
import { createQuorumRule, type Membership } from "./configuration.ts";
import { type Raft, setConditions } from "./extend.ts";
import { confirm, hasCommittedInItsTerm, type Reads, TIMEOUT, withReads } from "./reads.ts";

/** The maximum difference between two clocks. */
export const DRIFT = 1;

export const withLeases = (raft: Raft, constants: Reads & Membership) => {
  const Server = raft.state.server.keys;
  const isQuorum = createQuorumRule(Server, constants);
  const base = setConditions(withReads(raft, constants), "elect", {
    free: (s, { voters }: { voters: readonly ServerId[] }) =>
      voters.every((j) => s.server[j].clock >= s.server[j].promisedUntil),
  });

  const variant = spec({
    name: "raft",
    state: base.state,
    symmetric: [Server],
    init: initOf(base),

    actions: {
      ...base.actions,

      /** One server's clock advances, staying within `DRIFT` of all others. */
      tick: {
        environment: true,
        params: { i: Server },
        guard: {
          timeLeft: (s, { i }) => s.server[i].clock < (constants.ticks ?? 0),
          drift: (s, { i }) => Server.every((j) => s.server[i].clock + 1 - s.server[j].clock <= DRIFT),
        },
        withoutBound: { timeLeft: () => true },
        effect: (s, { i }) => {
          s.server[i].clock += 1;
        },
      },

      /** A leader requests a lease that starts now, and itself promises not to vote for another server. */
      requestLease: {
        params: { i: Server },
        by: "i",
        guard: (s, { i }) => s.server[i].role === "leader",
        effect: (s, { i }) => {
          const self = s.server[i];
          self.heardFrom.assign([i]);
          self.leaseFrom = self.clock;
          self.promisedUntil = self.clock + TIMEOUT;
        },
      },

      promise: {
        params: { i: Server, j: Server },
        by: "j",
        guard: (s, { i, j }) => i !== j && s.server[i].heardFrom.has(i) && s.server[j].currentTerm <= s.server[i].currentTerm,
        effect: (s, { i, j }) => {
          confirm(s, i, j, Server);
          s.server[j].promisedUntil = s.server[j].clock + TIMEOUT;
        },
      },

      /** The lease is shortened by twice the drift: a follower's clock may start behind the leader's and end up ahead of it. */
      readByLease: {
        params: { i: Server },
        by: "i",
        guard: {
          ownTermCommitted: (s, { i }) => s.server[i].role === "leader" && hasCommittedInItsTerm(s.server[i]),
          promised: (s, { i }) => isQuorum(s.server[i].log, (j) => s.server[i].heardFrom.has(j)),
          inTime: (s, { i }) => s.server[i].clock < s.server[i].leaseFrom + TIMEOUT - 2 * DRIFT,
        },
        effect: (s, { i }) => {
          s.history.reads[i].mustSee = s.history.committed.length;
          s.history.reads[i].saw = s.server[i].commitIndex;
        },
      },
    },
  });

  return variantOf(base, variant);
};
