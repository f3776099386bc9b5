/**
 * Raft: servers keep identical logs of client commands, even though messages get lost and servers crash.
 *
 * A majority elects a leader for a term. Each server votes for at most one candidate per term, and only if the candidate's log
 * is at least as up-to-date as its own. The leader appends client commands to its log and replicates them. A follower accepts
 * an entry only if the preceding entry matches. An entry of the leader's own term is committed once a majority stores it, and
 * so are all earlier entries. Any two majorities overlap, so a later leader needs the vote of a server that stores the entry.
 * That server refuses a candidate whose log is behind its own, so every later leader has the entry too.
 *
 * This file is the whole basic protocol. raft-variants.ts lists the extensions, such as snapshots and membership changes, which
 * reuse the functions that are exported here. raft.instances.ts has the sizes that are checked.
 *
 * Source:     Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX ATC 2014, whose sections the
 *             comments cite. The actions and messages follow Ongaro's raft.tla. The variants follow his thesis (Stanford,
 *             2014).
 * Simplified: There are no clocks: a server may time out at any moment. A candidate votes for itself immediately, as in the
 *             paper and unlike raft.tla. A message holds at most one entry. A step writes to disk and sends atomically. A
 *             crashed server restarts immediately, since being down is the same as receiving nothing. Terms, logs and the
 *             messages in flight are bounded.
 */
import {
  boolean,
  duplicates,
  ghost,
  type Id,
  ids,
  listOf,
  loses,
  mapOf,
  oneOf,
  optional,
  range,
  record,
  restarts,
  setOf,
  spec,
  unordered,
  type Write,
} from "../../language/index.ts";

export interface PlainRaft {
  readonly servers: number;
  /** The highest term, the longest log, and the most messages in flight. */
  readonly terms: number;
  readonly entries: number;
  readonly inFlight: number;
  /** The number of distinct client commands (default: 1). */
  readonly values?: number;
}

export type ServerId = Id<"server">;
type Draft = Write<ReturnType<typeof declareState>["state"]>;
type Log = readonly { readonly term: number; readonly value: Id<"value"> }[];

const declareState = ({ servers, terms, entries, inFlight, values = 1 }: PlainRaft) => {
  const Server = ids("server", servers);
  const Value = ids("value", values);
  // Terms and log indexes count from 1, and 0 stands for none.
  const [Term, TermOrNone] = [range(1, terms), range(0, terms)];
  const [Index, IndexOrNone] = [range(1, entries), range(0, entries)];
  const Entry = record({ term: Term, value: Value });

  const server = mapOf(
    Server,
    record({
      // Persistent state, which survives a crash.
      currentTerm: TermOrNone,
      votedFor: optional(Server),
      log: listOf(Entry, { atMost: entries }),
      // Volatile state, which a crash resets.
      role: oneOf("follower", "candidate", "leader"),
      /** The server knows that its entries up to this index are committed, and may apply them. */
      commitIndex: IndexOrNone,
      /** Candidate only: the servers that have voted for it. */
      votesGranted: setOf(Server),
      /** Leader only: for each server, the index of the next entry to send and the highest index known to match. */
      nextIndex: mapOf(Server, range(1, entries + 1)),
      matchIndex: mapOf(Server, IndexOrNone),
    }),
  );

  const network = unordered({
    between: Server,
    messages: {
      RequestVoteRequest: { term: Term, lastLogTerm: TermOrNone, lastLogIndex: IndexOrNone },
      RequestVoteResponse: { term: Term, granted: boolean },
      AppendEntriesRequest: {
        term: Term,
        prevLogIndex: IndexOrNone,
        prevLogTerm: TermOrNone,
        entries: listOf(Entry, { atMost: 1 }),
        commitIndex: IndexOrNone,
      },
      AppendEntriesResponse: { term: Term, success: boolean, matchIndex: IndexOrNone },
    },
    // A state with one message too many is still checked. The instance's bound then stops the search there.
    atMost: inFlight + 1,
  });

  /** For the properties only: who was elected in each term, and each committed entry with the term that first committed it. */
  const history = ghost({
    leaders: mapOf(Term, setOf(Server)),
    committed: listOf(record({ term: Term, value: Value, by: Term }), { atMost: entries }),
  });

  return { Server, Value, Term, Index, state: { server, network, history } };
};

export const durable = { currentTerm: 0, votedFor: null, log: [] } as const;
export const volatile = { role: "follower", commitIndex: 0, votesGranted: [], nextIndex: 1, matchIndex: 0 } as const;

export const termAt = (log: Log, index: number): number => (index === 0 ? 0 : log[index - 1].term);
export const hasEntry = (log: Log, index: number, term: number): boolean => index <= log.length && termAt(log, index) === term;
export const describeEnd = (log: Log) => ({ lastLogTerm: termAt(log, log.length), lastLogIndex: log.length });

/** Section 5.4.1: the log with the later last term is more up-to-date. If the terms are equal, the longer log is. */
export const isUpToDate = ({ lastLogTerm, lastLogIndex }: ReturnType<typeof describeEnd>, log: Log): boolean =>
  lastLogTerm > termAt(log, log.length) || (lastLogTerm === termAt(log, log.length) && lastLogIndex >= log.length);

/** Whether both logs have the same first `count` entries. */
export const agree = (one: Log, other: Log, count: number): boolean => {
  if (count > one.length || count > other.length) return false;
  for (let k = 0; k < count; k++) if (one[k].term !== other[k].term || one[k].value !== other[k].value) return false;
  return true;
};

/** Stores entries after `prevLogIndex`. Only a conflict deletes what follows, so a late message cannot shorten the log. */
export const storeEntries = (log: Log[number][], prevLogIndex: number, entries: Log): void => {
  entries.forEach((entry, k) => {
    if (!hasEntry(log, prevLogIndex + k + 1, entry.term)) log.splice(prevLogIndex + k, log.length, entry);
  });
};

export const becomeFollower = (self: Draft["server"][ServerId], servers: Iterable<ServerId>): void => {
  self.role = "follower";
  self.votesGranted.clear();
  for (const j of servers) {
    self.nextIndex[j] = 1;
    self.matchIndex[j] = 0;
  }
};

/** Sends `count` entries that follow `prevLogIndex`, with the term of the entry there for the follower to compare. */
export const sendEntries = (s: Draft, from: ServerId, to: ServerId, prevLogIndex: number, count: number): void => {
  const { currentTerm: term, log, commitIndex } = s.server[from];
  const prevLogTerm = termAt(log, prevLogIndex);
  const entries = log.slice(prevLogIndex, prevLogIndex + count);
  s.network.send({ type: "AppendEntriesRequest", from, to, term, prevLogIndex, prevLogTerm, entries, commitIndex });
};

/** An action that handles a message `m`. Its receiver is the server that acts. `reply` and `consume` remove the message. */
export const receives = <M>(m: M) => ({ params: { m }, by: (args: { m: { to: ServerId } }) => args.m.to });

export const plainRaft = (constants: PlainRaft) => {
  const { Server, Value, Term, Index, state } = declareState(constants);
  const isMajority = (isFor: (j: ServerId) => boolean) => Server.count(isFor) * 2 > Server.size;
  const { network } = state;

  return spec({
    name: "raft",
    state,
    symmetric: [Server],
    init: { server: { ...durable, ...volatile }, network: [], history: { leaders: [], committed: [] } },

    actions: {
      // Leader election (section 5.2).

      /** A server starts a new term as a candidate, and votes for itself. */
      timeout: {
        role: "timeout",
        params: { i: Server },
        by: "i",
        guard: (s, { i }) => s.server[i].role !== "leader" && s.server[i].currentTerm < constants.terms,
        // The same guard without the limit on terms, which is only there to keep the model finite.
        withoutBound: (s, { i }) => s.server[i].role !== "leader",
        effect: (s, { i }) => {
          s.server[i].role = "candidate";
          s.server[i].currentTerm += 1;
          s.server[i].votedFor = i;
          s.server[i].votesGranted.assign([i]);
        },
      },

      requestVote: {
        params: { i: Server, j: Server },
        by: "i",
        guard: (s, { i, j }) => s.server[i].role === "candidate" && !s.server[i].votesGranted.has(j),
        effect: (s, { i, j }) => {
          const { currentTerm, log } = s.server[i];
          s.network.send({ type: "RequestVoteRequest", from: i, to: j, term: currentTerm, ...describeEnd(log) });
        },
      },

      grantVote: {
        ...receives(network.any("RequestVoteRequest")),
        guard: {
          sameTerm: (s, { m }) => m.term === s.server[m.to].currentTerm,
          freeToVote: (s, { m }) => s.server[m.to].votedFor === null || s.server[m.to].votedFor === m.from,
          upToDate: (s, { m }) => isUpToDate(m, s.server[m.to].log),
        },
        effect: (s, { m }) => {
          s.server[m.to].votedFor = m.from;
          s.network.reply(m, { type: "RequestVoteResponse", term: m.term, granted: true });
        },
      },

      refuseVote: {
        ...receives(network.any("RequestVoteRequest")),
        guard: (s, { m }) => {
          const { currentTerm, votedFor, log } = s.server[m.to];
          if (m.term !== currentTerm) return m.term < currentTerm;
          return (votedFor !== null && votedFor !== m.from) || !isUpToDate(m, log);
        },
        effect: (s, { m }) => {
          s.network.reply(m, { type: "RequestVoteResponse", term: s.server[m.to].currentTerm, granted: false });
        },
      },

      handleRequestVoteResponse: {
        ...receives(network.any("RequestVoteResponse")),
        guard: (s, { m }) => m.term === s.server[m.to].currentTerm && s.server[m.to].role === "candidate" && m.granted,
        effect: (s, { m }) => {
          s.server[m.to].votesGranted.add(m.from);
          s.network.consume(m);
        },
      },

      /** A new leader assumes that every follower has its whole log, until one refuses an entry. */
      becomeLeader: {
        params: { i: Server },
        by: "i",
        guard: (s, { i }) => s.server[i].role === "candidate" && isMajority((j) => s.server[i].votesGranted.has(j)),
        effect: (s, { i }) => {
          const self = s.server[i];
          self.role = "leader";
          self.votesGranted.clear();
          for (const j of Server) self.nextIndex[j] = self.log.length + 1;
          s.history.leaders[self.currentTerm].add(i);
        },
      },

      // Log replication (section 5.3).

      /** The leader appends a client's command to its own log. */
      clientRequest: {
        environment: true,
        params: { i: Server, value: Value },
        guard: (s, { i }) => s.server[i].role === "leader" && s.server[i].log.length < constants.entries,
        withoutBound: (s, { i }) => s.server[i].role === "leader",
        effect: (s, { i, value }) => {
          s.server[i].log.push({ term: s.server[i].currentTerm, value });
        },
      },

      appendEntries: {
        params: { i: Server, j: Server },
        by: "i",
        guard: (s, { i, j }) => s.server[i].role === "leader" && i !== j && s.server[i].nextIndex[j] <= s.server[i].log.length,
        effect: (s, { i, j }) => sendEntries(s, i, j, s.server[i].nextIndex[j] - 1, 1),
      },

      /** A request without entries tells a follower who leads, and what is committed. */
      heartbeat: {
        params: { i: Server, j: Server },
        by: "i",
        guard: (s, { i, j }) => s.server[i].role === "leader" && i !== j,
        effect: (s, { i, j }) => sendEntries(s, i, j, s.server[i].nextIndex[j] - 1, 0),
      },

      /** The follower stores the entries. Its log may differ from the leader's after them, so it commits only up to there. */
      acceptAppendEntriesRequest: {
        ...receives(network.any("AppendEntriesRequest")),
        guard: {
          sameTerm: (s, { m }) => m.term === s.server[m.to].currentTerm,
          follower: (s, { m }) => s.server[m.to].role === "follower",
          previousEntryMatches: (s, { m }) => hasEntry(s.server[m.to].log, m.prevLogIndex, m.prevLogTerm),
        },
        effect: (s, { m }) => {
          const self = s.server[m.to];
          const matchIndex = m.prevLogIndex + m.entries.length;
          storeEntries(self.log, m.prevLogIndex, m.entries);
          self.commitIndex = Math.max(self.commitIndex, Math.min(m.commitIndex, matchIndex));
          s.network.reply(m, { type: "AppendEntriesResponse", term: m.term, success: true, matchIndex });
        },
      },

      rejectAppendEntriesRequest: {
        ...receives(network.any("AppendEntriesRequest")),
        guard: (s, { m }) => {
          const { currentTerm, role, log } = s.server[m.to];
          if (m.term !== currentTerm) return m.term < currentTerm;
          return role === "follower" && !hasEntry(log, m.prevLogIndex, m.prevLogTerm);
        },
        effect: (s, { m }) => {
          const term = s.server[m.to].currentTerm;
          s.network.reply(m, { type: "AppendEntriesResponse", term, success: false, matchIndex: 0 });
        },
      },

      handleAppendEntriesResponse: {
        ...receives(network.any("AppendEntriesResponse")),
        guard: (s, { m }) => m.term === s.server[m.to].currentTerm && s.server[m.to].role === "leader" && m.success,
        effect: (s, { m }) => {
          const self = s.server[m.to];
          self.nextIndex[m.from] = Math.max(self.nextIndex[m.from], m.matchIndex + 1);
          self.matchIndex[m.from] = Math.max(self.matchIndex[m.from], m.matchIndex);
          s.network.consume(m);
        },
      },

      /** The follower lacks the preceding entry, so the leader retries one entry earlier. */
      handleAppendEntriesRefusal: {
        ...receives(network.any("AppendEntriesResponse")),
        guard: (s, { m }) => m.term === s.server[m.to].currentTerm && s.server[m.to].role === "leader" && !m.success,
        effect: (s, { m }) => {
          const self = s.server[m.to];
          self.nextIndex[m.from] = Math.max(self.nextIndex[m.from] - 1, self.matchIndex[m.from] + 1);
          s.network.consume(m);
        },
      },

      /**
       * The leader commits an entry that a majority stores, and all before it. The entry must be of the leader's own term,
       * because an older one could be overwritten even on a majority (Figure 8).
       */
      advanceCommitIndex: {
        params: { i: Server, index: Index },
        by: "i",
        guard: {
          leader: (s, { i }) => s.server[i].role === "leader",
          further: (s, { i, index }) => index > s.server[i].commitIndex && index <= s.server[i].log.length,
          stored: (s, { i, index }) => isMajority((j) => j === i || s.server[i].matchIndex[j] >= index),
          ownTerm: (s, { i, index }) => termAt(s.server[i].log, index) === s.server[i].currentTerm,
        },
        effect: (s, { i, index }) => {
          s.server[i].commitIndex = index;
          for (const { term, value } of s.server[i].log.slice(s.history.committed.length, index))
            s.history.committed.push({ term, value, by: s.server[i].currentTerm });
        },
      },

      // Stepping down (sections 5.1 and 5.2). The message that causes it stays in flight, and is then handled as usual.

      /** A server that sees a later term adopts it, and has not yet voted in it. */
      updateTerm: {
        ...receives(network.any()),
        guard: (s, { m }) => m.term > s.server[m.to].currentTerm,
        effect: (s, { m }) => {
          s.server[m.to].currentTerm = m.term;
          s.server[m.to].votedFor = null;
          becomeFollower(s.server[m.to], Server);
        },
      },

      /** A candidate learns that another server has won its term. */
      returnToFollowerState: {
        ...receives(network.any("AppendEntriesRequest")),
        guard: (s, { m }) => m.term === s.server[m.to].currentTerm && s.server[m.to].role === "candidate",
        effect: (s, { m }) => becomeFollower(s.server[m.to], Server),
      },

      /** Drops a response from an earlier term, a response for a role that the receiver has left, or a denied vote. */
      dropStaleResponse: {
        ...receives(network.any()),
        guard: (s, { m }) => {
          if (m.type !== "RequestVoteResponse" && m.type !== "AppendEntriesResponse") return false;
          const { currentTerm, role } = s.server[m.to];
          if (m.term !== currentTerm) return m.term < currentTerm;
          return m.type === "RequestVoteResponse" ? role !== "candidate" || !m.granted : role !== "leader";
        },
        effect: (s, { m }) => s.network.consume(m),
      },

      // Faults. The network also delays and reorders messages.

      restart: restarts(state.server, volatile),
      dropMessage: loses(network),
      duplicateMessage: duplicates(network, { copies: 2 }),
    },

    // The guarantees of Figure 3 of the paper.

    invariants: {
      /** At most one leader is elected in a term. */
      electionSafety: (s) => Term.every((term) => s.history.leaders[term].size <= 1),

      /** If two logs have an entry with the same index and term, they are identical up to that entry. */
      logMatching: (s) =>
        Server.every((i) =>
          Server.every((j) => {
            const [one, other] = [s.server[i].log, s.server[j].log];
            return i === j || agree(one, other, one.findLastIndex(({ term }, k) => hasEntry(other, k + 1, term)) + 1);
          }),
        ),

      /** An entry committed in one term is in the log of every leader of a later term. */
      leaderCompleteness: (s) =>
        Server.every((i) => {
          const { role, currentTerm, log } = s.server[i];
          const has = ({ term, value }: Log[number], k: number) => hasEntry(log, k + 1, term) && log[k].value === value;
          return role !== "leader" || s.history.committed.every((entry, k) => entry.by >= currentTerm || has(entry, k));
        }),

      /** No two servers commit, and so apply, different entries at the same index. */
      stateMachineSafety: (s) => Server.every((i) => agree(s.server[i].log, s.history.committed, s.server[i].commitIndex)),
    },

    steps: {
      /** A leader never overwrites or deletes entries in its log during its term. */
      leaderAppendOnly: (before, after) =>
        Server.every((i) => {
          const [was, is] = [before.server[i], after.server[i]];
          return was.role !== "leader" || is.currentTerm !== was.currentTerm || agree(was.log, is.log, was.log.length);
        }),

      /** A leader logs the command that the client asked for. By `logMatching`, every copy of the entry holds it too. */
      logsClientCommand: (_before, after, { name, args }) =>
        name !== "clientRequest" || after.server[args.i].log.at(-1)?.value === args.value,
    },

    witnesses: {
      /** A leader commits an entry. */
      committed: (s) => s.history.committed.length > 0,
    },
  });
};
