/**
 * Raft with pre-vote. Without it, a server that is partitioned or whose log is behind keeps raising its term, and deposes a
 * working leader as soon as its messages get through. With it, a server that times out first asks whether it could win, which
 * changes no term or vote. It becomes a candidate only if a majority would vote for it. A server that has recently heard from a
 * leader denies the request.
 *
 * Source:     Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 9.6.
 * Simplified: Like all messages, the request carries the sender's current term, not the next. There are no clocks, so a server
 *             may stop hearing from its leader at any time.
 */
import { boolean, type GuardState, type Read, setOf, spec, type Write } from "../../../language/index.ts";
import { initOf, variantOf } from "../../../variant.ts";
import { becomeFollower, describeEnd, isUpToDate, type PlainRaft, receives, type ServerId } from "../raft.ts";
import { createQuorumRule, type Membership } from "./configuration.ts";
import { addEffects, extendState, type Raft } from "./extend.ts";

/** A restarted server has not heard from anyone. */
export const noPreVotes = { hearsLeader: false, preVotes: [] };

export const withPreVote = (raft: Raft, constants: PlainRaft & Membership) => {
  const Server = raft.state.server.keys;
  const { currentTerm: Term, commitIndex: Index } = raft.state.server.values.fields;
  const isQuorum = createQuorumRule(Server, constants);
  const extended = extendState(raft, {
    server: {
      /** Whether the server has heard from the leader of its term within the minimum election timeout. */
      hearsLeader: boolean,
      /** The servers that would vote for this one in the next term, including itself. Empty unless it is asking. */
      preVotes: setOf(Server),
    },
    volatile: noPreVotes,
    messages: {
      PreVoteRequest: { term: Term, lastLogTerm: Term, lastLogIndex: Index },
      PreVoteResponse: { term: Term, granted: boolean },
    },
  });
  const { state } = extended;
  type Draft = Write<typeof state>;
  type Receipt = { m: { to: ServerId; term: number } };
  type State = Read<typeof state>;

  const forgetLeader = (s: Draft, i: ServerId) => {
    s.server[i].hearsLeader = false;
    s.server[i].preVotes.clear();
  };
  const hearLeader = (s: Draft, { m }: Receipt) => {
    if (m.term !== s.server[m.to].currentTerm) return;
    s.server[m.to].hearsLeader = true;
    s.server[m.to].preVotes.clear();
  };
  const base = addEffects(extended, {
    updateTerm: (s, { m }: Receipt) => forgetLeader(s, m.to),
    returnToFollowerState: (s, { m }: Receipt) => forgetLeader(s, m.to),
    acceptAppendEntriesRequest: hearLeader,
    rejectAppendEntriesRequest: hearLeader,
    // These are actions of other variants.
    acknowledgeCommitted: hearLeader,
    acknowledgeSnapshot: hearLeader,
    installSnapshot: hearLeader,
    confirmLeadership: (s, { i, j }: { i: ServerId; j: ServerId }) => {
      if (s.server[j].currentTerm < s.server[i].currentTerm) forgetLeader(s, j);
    },
  });

  const couldWin = (s: GuardState<typeof state>, i: ServerId) => isQuorum(s.server[i].log, (j) => s.server[i].preVotes.has(j));
  const hasPreVoted = (s: State, j: ServerId) =>
    Server.some((k) => s.server[k].preVotes.has(j)) ||
    s.network.where({ type: "PreVoteResponse", from: j, granted: true }).length > 0;
  /** Whether `i` leads the latest term and a majority hears from it, none of which has granted a pre-vote that still counts. */
  const isSecure = (s: State, i: ServerId) => {
    const { role, currentTerm, log } = s.server[i];
    const hears = (j: ServerId) => j === i || (s.server[j].currentTerm === currentTerm && s.server[j].hearsLeader);
    return (
      role === "leader" &&
      Server.every((j) => s.server[j].currentTerm <= currentTerm) &&
      isQuorum(log, (j) => hears(j) && !hasPreVoted(s, j))
    );
  };

  const variant = spec({
    name: "raft",
    state,
    symmetric: [Server],
    init: initOf(base),

    actions: {
      ...base.actions,

      timeout: { ...base.actions.timeout, when: false },

      /** The minimum election timeout passes with no message from the leader. */
      silence: {
        role: "timeout",
        environment: true,
        params: { i: Server },
        guard: (s, { i }) => s.server[i].hearsLeader,
        effect: (s, { i }) => {
          s.server[i].hearsLeader = false;
        },
      },

      /** A follower, or a candidate without enough votes, times out and starts seeking pre-votes. */
      askForPreVotes: {
        role: "timeout",
        params: { i: Server },
        by: "i",
        guard: (s, { i }) => {
          const { role, hearsLeader, currentTerm } = s.server[i];
          return role !== "leader" && !hearsLeader && currentTerm < constants.terms;
        },
        withoutBound: (s, { i }) => s.server[i].role !== "leader" && !s.server[i].hearsLeader,
        effect: (s, { i }) => {
          becomeFollower(s.server[i], Server);
          s.server[i].preVotes.assign([i]);
        },
      },

      requestPreVote: {
        params: { i: Server, j: Server },
        by: "i",
        guard: (s, { i, j }) => s.server[i].preVotes.size > 0 && !s.server[i].preVotes.has(j),
        effect: (s, { i, j }) => {
          const { currentTerm, log } = s.server[i];
          s.network.send({ type: "PreVoteRequest", from: i, to: j, term: currentTerm, ...describeEnd(log) });
        },
      },

      /** A pre-vote is not binding: a server may grant it to several servers and then vote for another. */
      grantPreVote: {
        ...receives(state.network.any("PreVoteRequest")),
        guard: {
          sameTerm: (s, { m }) => m.term === s.server[m.to].currentTerm,
          noLeader: (s, { m }) => s.server[m.to].role !== "leader" && !s.server[m.to].hearsLeader,
          upToDate: (s, { m }) => isUpToDate(m, s.server[m.to].log),
        },
        effect: (s, { m }) => s.network.reply(m, { type: "PreVoteResponse", term: m.term, granted: true }),
      },

      refusePreVote: {
        ...receives(state.network.any("PreVoteRequest")),
        guard: (s, { m }) => {
          const { currentTerm, role, hearsLeader, log } = s.server[m.to];
          if (m.term !== currentTerm) return m.term < currentTerm;
          return role === "leader" || hearsLeader || !isUpToDate(m, log);
        },
        effect: (s, { m }) => s.network.reply(m, { type: "PreVoteResponse", term: s.server[m.to].currentTerm, granted: false }),
      },

      handlePreVoteResponse: {
        ...receives(state.network.any("PreVoteResponse")),
        guard: (s, { m }) => m.term === s.server[m.to].currentTerm && s.server[m.to].preVotes.size > 0 && m.granted,
        effect: (s, { m }) => {
          s.server[m.to].preVotes.add(m.from);
          s.network.consume(m);
        },
      },

      dropStalePreVote: {
        ...receives(state.network.any("PreVoteResponse")),
        guard: (s, { m }) => {
          const { currentTerm, preVotes } = s.server[m.to];
          if (m.term !== currentTerm) return m.term < currentTerm;
          return preVotes.size === 0 || !m.granted;
        },
        effect: (s, { m }) => s.network.consume(m),
      },

      /** A server with pre-votes from a majority becomes a candidate. This replaces `timeout`. */
      standForElection: {
        params: { i: Server },
        by: "i",
        guard: {
          asking: (s, { i }) => s.server[i].preVotes.size > 0,
          couldWin: (s, { i }) => couldWin(s, i),
        },
        effect: (s, { i }) => {
          base.actions.timeout.effect(s, { i });
          forgetLeader(s, i);
        },
      },
    },

    steps: {
      /** With pre-vote, a server starts a new term only if a majority would vote for it. */
      newTermCouldBeWon: (before, after) =>
        Server.every((i) => {
          const isNew = Server.every((j) => before.server[j].currentTerm < after.server[i].currentTerm);
          return !isNew || couldWin(before, i);
        }),

      /** With pre-vote, a leader that a majority hears from stays leader, unless one of them times out or crashes. */
      heardLeaderStays: (before, after, { name }) =>
        name === "silence" || name === "restart" || Server.every((i) => !isSecure(before, i) || isSecure(after, i)),
    },

    witnesses: {
      couldWin: (s) => Server.some((i) => couldWin(s, i)),
      preVoteRefused: (s) => s.network.where({ type: "PreVoteResponse", granted: false }).length > 0,
    },
  });

  return variantOf(base, variant);
};
