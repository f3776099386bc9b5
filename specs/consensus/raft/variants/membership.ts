/**
 * Raft with membership changes. A configuration is a log entry, and takes effect on a server as soon as it is appended.
 *
 * Either one server joins or leaves at a time, so that old and new majorities overlap. Or any number do so by joint consensus,
 * which temporarily requires a majority of both configurations.
 *
 * Source:     Ongaro, "Consensus: Bridging Theory and Practice", 2014, sections 4.1 to 4.3, with his correction of
 *             single-server changes (raft-dev mailing list, 2015).
 * Simplified: A new server does not catch up before it joins. A configuration entry holds the first command, which means
 *             nothing.
 */
import { type GuardState, ids, listOf, optional, record, spec, subsets, type Write } from "../../../language/index.ts";
import { initOf, variantOf } from "../../../variant.ts";
import { type PlainRaft, type ServerId, termAt } from "../raft.ts";
import { type Configuration, createQuorumRule, latest, latestIndex, type Membership } from "./configuration.ts";
import { extendState, type Raft } from "./extend.ts";

export const withMembership = (raft: Raft, constants: PlainRaft & Membership) => {
  const Server = raft.state.server.keys;
  const Term = raft.state.history.fields.leaders.keys;
  const Value = ids("value", constants.values ?? 1);
  /** `members` and `leaving` are null in an entry with a client's command. */
  const Entry = record({ term: Term, value: Value, members: optional(subsets(Server)), leaving: optional(subsets(Server)) });
  const base = extendState(raft, {
    server: { log: listOf(Entry, { atMost: constants.entries }) },
    sentEntries: listOf(Entry, { atMost: 1 }),
  });
  const { becomeLeader, clientRequest, advanceCommitIndex } = base.actions;
  type State = GuardState<typeof base.state>;

  const isQuorum = createQuorumRule(Server, constants);
  const firstMembers = Server.values.slice(0, constants.members);
  const configurationOf = (s: State, i: ServerId) => latest(s.server[i].log, firstMembers);
  const isLeader = (s: State, { i }: { i: ServerId }) => s.server[i].role === "leader";
  const canAppend = (s: State, { i }: { i: ServerId }) => isLeader(s, { i }) && s.server[i].log.length < constants.entries;
  /** Whether the server's latest configuration is committed, so that another may follow. */
  const isSettled = (s: State, { i }: { i: ServerId }) => latestIndex(s.server[i].log) <= s.server[i].commitIndex;
  const configure = (s: Write<typeof base.state>, i: ServerId, configuration: Configuration) => {
    s.server[i].log.push({ term: s.server[i].currentTerm, value: Value.values[0], ...configuration });
  };

  const variant = spec({
    name: "raft",
    state: base.state,
    symmetric: [Server],
    init: initOf(base),

    actions: {
      ...base.actions,

      // Votes and copies count by the server's latest configuration.

      becomeLeader: {
        ...becomeLeader,
        guard: (s, { i }) =>
          s.server[i].role === "candidate" && isQuorum(s.server[i].log, (j) => s.server[i].votesGranted.has(j)),
      },

      advanceCommitIndex: {
        ...advanceCommitIndex,
        guard: {
          ...advanceCommitIndex.guard,
          stored: (s, { i, index }) => isQuorum(s.server[i].log, (j) => j === i || s.server[i].matchIndex[j] >= index),
        },
      },

      clientRequest: {
        ...clientRequest,
        effect: (s, { i, value }) => {
          s.server[i].log.push({ term: s.server[i].currentTerm, value, members: null, leaving: null });
        },
      },

      // Section 4.1: one server at a time.

      changeMembers: {
        when: constants.membership === "single",
        params: { i: Server, members: subsets(Server) },
        by: "i",
        guard: {
          leader: canAppend,
          single: (s, { i, members }) => {
            const before = configurationOf(s, i).members;
            return members.length > 0 && Server.count((j) => members.includes(j) !== before.includes(j)) === 1;
          },
          settled: isSettled,
          /** The thesis lacks this rule. Without it, two leaders can make changes whose majorities do not overlap. */
          ownTermCommitted: (s, { i }) => termAt(s.server[i].log, s.server[i].commitIndex) === s.server[i].currentTerm,
        },
        withoutBound: { leader: isLeader },
        effect: (s, { i, members }) => configure(s, i, { members, leaving: null }),
      },

      // Section 4.3: joint consensus.

      beginChange: {
        when: constants.membership === "joint",
        params: { i: Server, members: subsets(Server) },
        by: "i",
        guard: {
          leader: canAppend,
          change: (s, { i, members }) => {
            const before = configurationOf(s, i);
            const isDifferent = Server.some((j) => members.includes(j) !== before.members.includes(j));
            return before.leaving === null && members.length > 0 && isDifferent;
          },
          settled: isSettled,
        },
        withoutBound: { leader: isLeader },
        effect: (s, { i, members }) => configure(s, i, { members, leaving: latest(s.server[i].log, firstMembers).members }),
      },

      completeChange: {
        when: constants.membership === "joint",
        params: { i: Server },
        by: "i",
        guard: { leader: canAppend, joint: (s, { i }) => configurationOf(s, i).leaving !== null, settled: isSettled },
        withoutBound: { leader: isLeader },
        effect: (s, { i }) => configure(s, i, { members: latest(s.server[i].log, firstMembers).members, leaving: null }),
      },

      /** Section 4.2.2: a removed leader keeps leading until its removal is committed, but does not count toward majorities. */
      leaveOffice: {
        params: { i: Server },
        by: "i",
        guard: (s, { i }) => {
          const { members, leaving } = configurationOf(s, i);
          return isLeader(s, { i }) && leaving === null && isSettled(s, { i }) && !members.includes(i);
        },
        effect: (s, { i }) => {
          for (const j of Server) s.server[i].matchIndex[j] = 0;
          s.server[i].role = "follower";
        },
      },
    },

    witnesses: {
      /** A change of the members is complete and committed. */
      membershipChanged: (s) =>
        Server.some((i) => latestIndex(s.server[i].log) > 0 && isSettled(s, { i }) && configurationOf(s, i).leaving === null),
    },
  });

  return variantOf(base, variant);
};
