/**
 * Raft with a disk that lags behind memory, as in real implementations. Long runs of Quorate's Raft and traces of etcd's are
 * checked against this spec.
 *
 * Each server has its memory, its disk and a queue of pending writes. A vote or an acknowledgement is sent only when its write
 * reaches the disk. A leader sends its entries at once, so it can commit an entry before its own disk has it, and can lose
 * entries in a crash that others have already stored.
 *
 * There is no network. `sent` records what has been sent in each term, and only grows. A server may act on any of it at any
 * time, or never, so loss, duplication, reordering and partitions need no actions.
 *
 * Source:     Ongaro, "Consensus: Bridging Theory and Practice", 2014: chapter 3, section 4.1 for membership changes, 6.4 for
 *            reads, and 10.2.1 for writing to the leader's disk in parallel. With `changesOnApply`, a membership change takes
 *            effect when it is applied, as in etcd's raft.
 * Simplified: Messages that promise nothing are left out: rejections, pre-votes and leadership transfer. Logs are never
 *            compacted, so a snapshot is a message with all the entries that it replaces. Non-voting members receive
 *            entries like any other. A crashed server restarts immediately. Terms, logs and reads are bounded. With
 *            `requests`, a leader ignores a retry of a command that its log has. With `freedoms` it may also log it again, and
 *            the state machine is assumed to skip it.
 * Verified:   Three servers and two terms, up to symmetry: 409,150 states with one entry and a lagging disk, and 273,480 with
 *            two entries and no lag. From prepared states, with chosen candidates: 40,581 for Figure 8 of the Raft paper,
 *            420,124 for reads, 171,704 for two membership changes in a row, 1,800,308 for a change with a lagging disk,
 *            149,824 for changes by competing leaders, and 299,652 for two changes that take effect when they are applied.
 *            No independent count is known. raft-disk.proof.ts proves the invariants for every size.
 */
import {
  ghost,
  type Id,
  ids,
  listOf,
  mapOf,
  oneOf,
  optional,
  type Read,
  range,
  record,
  setOf,
  spec,
  subsets,
  variants,
  type Write,
  when,
} from "../../language/index.ts";
import { type ClientState, isSubmitted } from "../log-clients.ts";
import { longestLog, refinesLog, serveRequests } from "../log-refinement.ts";
import { holds, isSame, isUpToDate, lastTerm, termAt } from "./log.ts";

export interface Constants {
  readonly servers: number;
  /** The highest term. All servers start in term 0. */
  readonly terms: number;
  /** The maximum number of entries in a log. */
  readonly entries: number;
  /** The maximum number of pending writes on a server. With 0, every write is durable at once. */
  readonly lag: number;
  /** The number of distinct commands (default: 1). */
  readonly values?: number;
  /** The number of reads that clients may begin (default: 0). */
  readonly reads?: number;
  /** The number of initial voters. If it is given, leaders add and remove voters. Otherwise all servers vote. */
  readonly voters?: number;
  /** A membership change takes effect when a server applies it, not when it appends it. */
  readonly changesOnApply?: boolean;
  /** Also checks that the protocol refines replicated-log.ts. */
  readonly refines?: boolean;
  /** Clients submit the `values` commands, and the refinement includes their requests. It turns `refines` on. */
  readonly requests?: boolean;
  /**
   * Also allows what other correct implementations do: to lower a follower's commit index, to delete a conflicting entry when
   * rejecting a request, to record the leader as the vote, and to log a retried command twice.
   */
  readonly freedoms?: boolean;
  /**
   * Adds two more `freedoms`. A leader may commit an entry of an earlier term that every server stores (section 5.4.2 of the
   * Raft paper), and the others may learn of a commit from any message.
   */
  readonly earlyCommits?: boolean;
  /** Adds to `earlyCommits`: the only voter may commit the entry that adds a second, without waiting for that server. */
  readonly soleVoterCommits?: boolean;
}

const EARLY_REQUEST = "After a crash it could campaign in that term again with a shorter log, and win with the old votes.";
const BATCHED_WRITES = "If one write to disk covers several steps, log one `sync` for each step that wrote.";
const SOLE_VOTER =
  "The candidate is the only voter, but its own vote is not on disk yet. After a crash it could lead this term again.\n" +
  "If it sends nothing until then, log `becomeLeader` and its later steps after the vote's `sync`.\n" +
  "If it crashes first, leave those steps out.";
const NEEDS_READS = "It needs the constant `reads` to be above 0.";

export const raftDisk = (constants: Constants) => {
  const { terms, entries, lag, values = 1, reads = 0, changesOnApply = false } = constants;
  const { requests = false, refines = requests, freedoms = false } = constants;
  const earlyCommits = (constants.earlyCommits ?? false) && freedoms;
  // A change that waits until it is applied is committed by the old voters anyway.
  const soleVoterCommits = (constants.soleVoterCommits ?? false) && earlyCommits && !changesOnApply;
  const Server = ids("server", constants.servers);
  const Voters = subsets(Server);
  const Term = range(1, terms);
  const TermOrNone = range(0, terms);
  const Index = range(0, entries);
  const Value = range(0, values - 1);
  const ReadId = range(1, Math.max(1, reads));
  const ReadCount = range(0, reads);
  /** Every entry names the voters as of its index. An entry whose voters differ from the previous one's is a change. */
  const Log = listOf(record({ term: Term, value: Value, voters: Voters }), { atMost: entries });
  const vote = { currentTerm: TermOrNone, votedFor: optional(Server) };
  /** `Entries` refers to the log of the leader whose term the disk has by then. */
  const basicWrites = { Vote: vote, Entries: { prevLogIndex: Index, count: Index } };
  const allWrites = { ...basicWrites, Truncate: { index: Index } };
  const PendingWrite = variants(freedoms ? allWrites : (basicWrites as typeof allWrites));

  const state = {
    server: mapOf(
      Server,
      record({
        ...vote,
        log: Log,
        role: oneOf("follower", "candidate", "leader"),
        commitIndex: Index,
        /** With `changesOnApply`, the index of the last membership change that the server has applied. */
        appliedIndex: Index,
        disk: record({ ...vote, log: Log }),
        writes: listOf(PendingWrite, { atMost: Math.max(1, lag) }),
      }),
    ),
    sent: mapOf(
      Term,
      record({
        /** A candidate has requested votes once its own vote is among `votes`. */
        candidate: mapOf(Server, record({ lastLogTerm: TermOrNone, lastLogIndex: Index, votes: setOf(Server) })),
        leaders: setOf(Server),
        /** The leader may have sent any part of this log, with any commit index up to this one. */
        log: Log,
        commitIndex: Index,
        /** The highest index of that log that each server has acknowledged. */
        acknowledged: mapOf(Server, Index),
        /** For each server, the number of reads that had begun when it last confirmed that it is in this term. */
        confirmed: mapOf(Server, ReadCount),
      }),
    ),
    /** Reads are numbered in the order in which they begin. */
    readsBegun: ReadCount,
    history: ghost({
      /** The highest index that any leader has committed. It is tracked only for reads. */
      committed: Index,
      /** The index that was committed when each read began, and the index at which it was answered. */
      read: mapOf(ReadId, record({ mustSee: Index, saw: optional(Index) })),
    }),
  };
  /** Guards cannot read the history. */
  type State = Omit<Read<typeof state>, "history">;
  type Draft = Write<typeof state>;
  type ServerId = Id<"server">;
  type Entries = State["server"][ServerId]["log"];
  type Pending = State["server"][ServerId]["writes"][number];
  type Self = { readonly i: ServerId };
  type OwnEntry = Self & { readonly index: number };

  // Membership.

  const hasChanges = constants.voters !== undefined;
  const initialVoters = Server.values.slice(0, constants.voters);
  const votersAt = (log: Entries, index: number) => (hasChanges && index > 0 ? log[index - 1].voters : initialVoters);
  const countDifferences = (one: readonly ServerId[], other: readonly ServerId[]) =>
    Server.count((j) => one.includes(j) !== other.includes(j));
  const isChange = (log: Entries, index: number) => countDifferences(votersAt(log, index - 1), votersAt(log, index)) > 0;
  const countChangesAfter = (log: Entries, after: number) => {
    let count = 0;
    for (let index = after + 1; index <= log.length; index++) if (isChange(log, index)) count++;
    return count;
  };
  const votersOf = (s: State, i: ServerId) => {
    const { log, appliedIndex } = s.server[i];
    return votersAt(log, changesOnApply ? appliedIndex : log.length);
  };
  const isQuorum = (s: State, i: ServerId, isFor: (j: ServerId) => boolean) => {
    const voters = votersOf(s, i);
    return voters.filter(isFor).length * 2 > voters.length;
  };

  // Conditions that several actions share.

  /** The messages that have been sent in a server's current term, which must not be 0. */
  const sentInTerm = (s: State, i: ServerId) => s.sent[s.server[i].currentTerm];
  const isLeader = (s: State, { i }: Self) => s.server[i].role === "leader";
  const hasOtherLeader = (s: State, { i }: Self) =>
    s.server[i].currentTerm > 0 && sentInTerm(s, i).leaders.size > 0 && !sentInTerm(s, i).leaders.has(i);
  const hasCommittedInTerm = (s: State, { i }: Self) =>
    holds(s.server[i].log, s.server[i].commitIndex, s.server[i].currentTerm);
  /**
   * Whether every server stores an entry that the leader inherited. The leader stored it before it asked for votes. The others
   * must acknowledge it in this term, since the leader of an earlier term could otherwise still overwrite their copies.
   */
  const isStoredEverywhere = (s: State, { i, index }: OwnEntry) =>
    earlyCommits &&
    termAt(s.server[i].log, index) < s.server[i].currentTerm &&
    Server.every((j) => j === i || sentInTerm(s, i).acknowledged[j] >= index);
  /** Whether the leader has stored an entry that it appended as the only voter. A server that lacks it needs the leader's vote. */
  const isStoredBySoleVoter = (s: State, { i, index }: OwnEntry) =>
    soleVoterCommits &&
    countDifferences(votersAt(s.server[i].log, index - 1), [i]) === 0 &&
    sentInTerm(s, i).acknowledged[i] >= index;
  /** A commit in a later term than the server's does not count, since the server's own leader may lack that entry. */
  const isCommittedByLeader = (s: State, { i, index }: OwnEntry) => {
    const entryTerm = termAt(s.server[i].log, index);
    for (let term = s.server[i].currentTerm; term >= entryTerm; term--)
      if (s.sent[term].commitIndex >= index) return holds(s.sent[term].log, index, entryTerm);
    return false;
  };
  const isUncommitted = (s: State, { i, index }: OwnEntry) =>
    index > s.server[i].commitIndex && index <= s.server[i].log.length;
  /** Conditions named `room` are bounds of the instance, not rules of the protocol. */
  const canWrite = (s: State, { i }: Self) => lag === 0 || s.server[i].writes.length < lag;
  const canAppend = (s: State, { i }: Self) => canWrite(s, { i }) && s.server[i].log.length < entries;

  /** Whether both logs have the same first `count` entries. */
  const agree = (one: Entries, other: Entries, count: number) => {
    if (count > one.length || count > other.length) return false;
    for (let k = 0; k < count; k++) if (!isSame(one[k], other[k])) return false;
    return true;
  };

  /** The first position in a range of the leader's log whose entry this log lacks, or `end` if it has them all. */
  const findMissing = (log: Entries, source: Entries, start: number, end: number) => {
    for (let k = start; k < source.length; k++) if (k >= end || k >= log.length || log[k].term !== source[k].term) return k;
    return end;
  };

  /** Copies a range of the leader's log. From the first entry that is missing or conflicts, the rest is replaced. */
  const copyEntries = (log: Entries[number][], source: Entries, start: number, end: number) => {
    const first = findMissing(log, source, start, end);
    if (first >= end) return;
    log.length = first;
    log.push(...source.slice(first, end));
  };

  // The disk.

  /** Makes a write durable, and sends the message that waited for it. */
  const persist = (s: Draft, i: ServerId, write: Pending) => {
    const { disk } = s.server[i];
    if (write.type === "Entries") {
      const { log, acknowledged } = s.sent[disk.currentTerm];
      const end = write.prevLogIndex + write.count;
      copyEntries(disk.log, log, write.prevLogIndex, end);
      acknowledged[i] = Math.max(acknowledged[i], end);
      return;
    }
    if (write.type === "Truncate") {
      disk.log.length = write.index - 1;
      return;
    }
    disk.currentTerm = write.currentTerm;
    disk.votedFor = write.votedFor;
    if (write.votedFor === null) return;
    const candidate = s.sent[write.currentTerm].candidate[write.votedFor];
    candidate.votes.add(i);
    if (write.votedFor === i) {
      candidate.lastLogTerm = lastTerm(disk.log);
      candidate.lastLogIndex = disk.log.length;
    }
  };

  const startWrite = (s: Draft, i: ServerId, write: Pending) => {
    if (lag === 0) persist(s, i, write);
    else s.server[i].writes.push(write);
  };

  const setTermAndVote = (s: Draft, i: ServerId, currentTerm: number, votedFor: ServerId | null) => {
    s.server[i].currentTerm = currentTerm;
    s.server[i].votedFor = votedFor;
    startWrite(s, i, { type: "Vote", currentTerm, votedFor });
  };

  const propose = (s: Draft, i: ServerId, value: number, voters: readonly ServerId[]) => {
    const { currentTerm: term, log } = s.server[i];
    log.push({ term, value, voters });
    s.sent[term].log.push({ term, value, voters });
    startWrite(s, i, { type: "Entries", prevLogIndex: log.length - 1, count: 1 });
  };

  /** A command that was logged twice takes effect only the first time. */
  const skipRetries = (log: Entries) =>
    requests && freedoms ? log.filter((entry, k) => log.findIndex(({ value }) => value === entry.value) === k) : log;

  /** The committed commands of a server or a term. Entries of different terms count as different commands. */
  const committedCommands = ({ log, commitIndex }: { readonly log: Entries; readonly commitIndex: number }) =>
    skipRetries(log.slice(0, commitIndex)).map(({ term, value }) => (term - 1) * values + value);

  // Explanations of refused steps. A search does not use these.

  /** Whether a server has a matching write that it started in this term, and has not synced. */
  const isPending = (s: State, j: ServerId, term: number, matches: (write: Pending) => boolean) => {
    let writeTerm = s.server[j].disk.currentTerm;
    for (const write of s.server[j].writes) {
      if (write.type === "Vote") writeTerm = write.currentTerm;
      if (writeTerm === term && matches(write)) return true;
    }
    return false;
  };

  /** Names the voters whose pending writes would complete a majority. If they would not, the disks are not the cause. */
  const explainPendingWrites = (
    s: State,
    i: ServerId,
    step: string,
    isStored: (j: ServerId) => boolean,
    matches: (write: Pending) => boolean,
  ): string[] => {
    const waiting = votersOf(s, i).filter((j) => !isStored(j) && isPending(s, j, s.server[i].currentTerm, matches));
    if (!isQuorum(s, i, (j) => isStored(j) || waiting.includes(j))) return [];
    return [...waiting.map((j) => `${Server.nameOf(j)} ${step} but has not synced it.`), BATCHED_WRITES];
  };

  const explainMissingVotes = (s: State, { i }: Self) => {
    if (votersOf(s, i).every((j) => j === i)) return SOLE_VOTER;
    const isStored = (j: ServerId) => sentInTerm(s, i).candidate[i].votes.has(j);
    const isVote = (write: Pending) => write.type === "Vote" && write.votedFor === i;
    const pending = explainPendingWrites(s, i, "cast its vote", isStored, isVote);
    return ["No majority of the voters has stored a vote for this candidate.", ...pending].join("\n");
  };

  const explainMissingCopies = (s: State, { i, index }: OwnEntry) => {
    const isStored = (j: ServerId) => sentInTerm(s, i).acknowledged[j] >= index;
    const hasEntry = (write: Pending) => write.type === "Entries" && write.prevLogIndex + write.count >= index;
    const pending = explainPendingWrites(s, i, `accepted entry ${index}`, isStored, hasEntry);
    return ["No majority of the voters has acknowledged this entry in this term.", ...pending].join("\n");
  };

  const explainEarlyRequest = (s: State, candidate: ServerId) =>
    s.server[candidate].writes.length > 0 ? `${EARLY_REQUEST}\n${BATCHED_WRITES}` : EARLY_REQUEST;

  const empty = { currentTerm: 0, votedFor: null, log: [] };

  const protocol = spec({
    name: "raft-disk",

    state,

    symmetric: hasChanges ? [] : [Server],

    init: {
      server: { ...empty, role: "follower", commitIndex: 0, appliedIndex: 0, disk: empty, writes: [] },
      sent: {
        candidate: { lastLogTerm: 0, lastLogIndex: 0, votes: [] },
        leaders: [],
        log: [],
        commitIndex: 0,
        acknowledged: 0,
        confirmed: 0,
      },
      readsBegun: 0,
      history: { committed: 0, read: { mustSee: 0, saw: null } },
    },

    boundConditions: ["room"],

    actions: {
      // Elections.

      timeout: {
        role: "timeout",
        params: { i: Server },
        guard: {
          notLeader: (s, { i }) => s.server[i].role !== "leader",
          /** A candidate whose voters are two changes out of date could win without meeting the current majority. */
          votersAreRecent: (s, { i }) => !changesOnApply || countChangesAfter(s.server[i].log, s.server[i].appliedIndex) <= 1,
          room: (s, { i }) => canWrite(s, { i }) && s.server[i].currentTerm < terms,
        },
        effect: (s, { i }) => {
          s.server[i].role = "candidate";
          setTermAndVote(s, i, s.server[i].currentTerm + 1, i);
        },
      },

      updateTerm: {
        params: { i: Server, term: Term },
        guard: {
          later: (s, { i, term }) => term > s.server[i].currentTerm,
          begun: (s, { term }) => Server.some((j) => s.sent[term].candidate[j].votes.has(j)),
          room: canWrite,
        },
        effect: (s, { i, term }) => {
          s.server[i].role = "follower";
          setTermAndVote(s, i, term, null);
        },
      },

      grantVote: {
        params: { i: Server, j: Server },
        guard: {
          requested: (s, { i, j }) => s.server[i].currentTerm > 0 && sentInTerm(s, i).candidate[j].votes.has(j),
          notVoted: (s, { i }) => s.server[i].votedFor === null,
          upToDate: (s, { i, j }) => isUpToDate(sentInTerm(s, i).candidate[j], s.server[i].log),
          room: canWrite,
        },
        effect: (s, { i, j }) => setTermAndVote(s, i, s.server[i].currentTerm, j),
      },

      becomeLeader: {
        params: { i: Server },
        guard: {
          candidate: (s, { i }) => s.server[i].role === "candidate",
          elected: (s, { i }) => isQuorum(s, i, (j) => sentInTerm(s, i).candidate[i].votes.has(j)),
        },
        effect: (s, { i }) => {
          const { currentTerm, log, commitIndex } = s.server[i];
          s.server[i].role = "leader";
          s.sent[currentTerm].leaders.add(i);
          s.sent[currentTerm].log = [...log];
          s.sent[currentTerm].commitIndex = commitIndex;
        },
      },

      /** A candidate or leader may give up at any time, for example when it no longer hears from a majority. */
      stepDown: {
        params: { i: Server },
        guard: (s, { i }) => s.server[i].role !== "follower",
        effect: (s, { i }) => {
          s.server[i].role = "follower";
        },
      },

      // Replication.

      appendEntry: {
        params: { i: Server, value: Value },
        guard: { leader: isLeader, room: canAppend },
        effect: (s, { i, value }) => propose(s, i, value, votersAt(s.server[i].log, s.server[i].log.length)),
      },

      acceptEntries: {
        params: { i: Server, prevLogIndex: Index, count: Index, commitIndex: Index },
        guard: {
          otherLeader: hasOtherLeader,
          sent: (s, { i, prevLogIndex, count, commitIndex }) =>
            prevLogIndex + count <= sentInTerm(s, i).log.length && commitIndex <= sentInTerm(s, i).commitIndex,
          previousEntryMatches: (s, { i, prevLogIndex }) =>
            holds(s.server[i].log, prevLogIndex, termAt(sentInTerm(s, i).log, prevLogIndex)),
          room: canWrite,
        },
        effect: (s, { i, prevLogIndex, count, commitIndex }) => {
          const self = s.server[i];
          self.role = "follower";
          copyEntries(self.log, s.sent[self.currentTerm].log, prevLogIndex, prevLogIndex + count);
          self.commitIndex = Math.max(self.commitIndex, Math.min(commitIndex, prevLogIndex + count));
          startWrite(s, i, { type: "Entries", prevLogIndex, count });
        },
      },

      /** The leader counts like any other server: only once its own disk has the entry. */
      advanceCommitIndex: {
        params: { i: Server, index: Index },
        guard: {
          leader: isLeader,
          further: isUncommitted,
          acknowledged: (s, { i, index }) =>
            isQuorum(s, i, (j) => sentInTerm(s, i).acknowledged[j] >= index) ||
            isStoredEverywhere(s, { i, index }) ||
            isStoredBySoleVoter(s, { i, index }),
          ownTerm: (s, { i, index }) =>
            termAt(s.server[i].log, index) === s.server[i].currentTerm || isStoredEverywhere(s, { i, index }),
        },
        effect: (s, { i, index }) => {
          s.server[i].commitIndex = index;
          s.sent[s.server[i].currentTerm].commitIndex = index;
          if (reads > 0) s.history.committed = Math.max(s.history.committed, index);
        },
      },

      // Steps that a correct implementation may take, but need not.

      /** Figure 2 sets a follower's commit index to the last entry of a request, even if it was higher before. */
      lowerCommitIndex: {
        when: freedoms,
        params: { i: Server, index: Index },
        guard: { otherLeader: hasOtherLeader, lower: (s, { i, index }) => index < s.server[i].commitIndex },
        effect: (s, { i, index }) => {
          s.server[i].commitIndex = index;
        },
      },

      /** A message other than AppendEntries, such as a bare heartbeat or a vote, tells a server that an entry is committed. */
      learnCommitIndex: {
        when: earlyCommits,
        params: { i: Server, index: Index },
        guard: { notLeader: (s, { i }) => !isLeader(s, { i }), further: isUncommitted, committed: isCommittedByLeader },
        effect: (s, { i, index }) => {
          s.server[i].commitIndex = index;
        },
      },

      /** A server that rejects a request deletes the entry that conflicts with the leader's, and all that follow it. */
      truncateLog: {
        when: freedoms,
        params: { i: Server, index: Index },
        guard: {
          otherLeader: hasOtherLeader,
          inBothLogs: (s, { i, index }) => index > 0 && index <= Math.min(s.server[i].log.length, sentInTerm(s, i).log.length),
          conflicts: (s, { i, index }) => termAt(s.server[i].log, index) !== termAt(sentInTerm(s, i).log, index),
          room: canWrite,
        },
        effect: (s, { i, index }) => {
          s.server[i].role = "follower";
          s.server[i].log.length = index - 1;
          startWrite(s, i, { type: "Truncate", index });
        },
      },

      /** A server records the leader of its term as its vote, even if it had voted for another. */
      recordLeader: {
        when: freedoms,
        params: { i: Server, j: Server },
        guard: {
          otherLeader: hasOtherLeader,
          elected: (s, { i, j }) => sentInTerm(s, i).leaders.has(j),
          notRecorded: (s, { i, j }) => s.server[i].votedFor !== j,
          room: canWrite,
        },
        effect: (s, { i, j }) => {
          s.server[i].role = "follower";
          setTermAndVote(s, i, s.server[i].currentTerm, j);
        },
      },

      // Membership changes.

      changeVoters: {
        when: hasChanges,
        params: { i: Server, value: Value, voters: Voters },
        guard: {
          leader: isLeader,
          oneServer: (s, { i, voters }) =>
            voters.length > 0 && countDifferences(voters, votersAt(s.server[i].log, s.server[i].log.length)) === 1,
          noPendingChange: (s, { i }) => {
            const { log, appliedIndex, commitIndex } = s.server[i];
            return countChangesAfter(log, changesOnApply ? appliedIndex : commitIndex) === 0;
          },
          /**
           * Otherwise two leaders can make changes whose majorities do not intersect (Ongaro, raft-dev, 2015). A change that
           * waits until it is applied has itself been committed in this term.
           */
          ownTermCommitted: (s, { i }) => changesOnApply || hasCommittedInTerm(s, { i }),
          room: canAppend,
        },
        effect: (s, { i, value, voters }) => propose(s, i, value, voters),
      },

      applyChange: {
        when: changesOnApply,
        params: { i: Server, index: Index },
        guard: {
          committed: (s, { i, index }) => index <= s.server[i].commitIndex,
          laterChange: (s, { i, index }) => index > s.server[i].appliedIndex && isChange(s.server[i].log, index),
        },
        effect: (s, { i, index }) => {
          s.server[i].appliedIndex = index;
        },
      },

      // Reads, which do not go through the log.

      beginRead: {
        when: reads > 0,
        environment: true,
        guard: { room: (s) => s.readsBegun < reads },
        effect: (s) => {
          s.readsBegun++;
          s.history.read[s.readsBegun].mustSee = s.history.committed;
        },
      },

      /** A response to the leader shows that the server had not voted in a later term when the reads so far began. */
      confirmLeader: {
        when: reads > 0,
        params: { i: Server },
        guard: { otherLeader: hasOtherLeader },
        effect: (s, { i }) => {
          s.sent[s.server[i].currentTerm].confirmed[i] = s.readsBegun;
        },
      },

      answerRead: {
        when: reads > 0,
        params: { i: Server, read: ReadId },
        guard: {
          leader: isLeader,
          begun: (s, { read }) => read <= s.readsBegun,
          confirmed: (s, { i, read }) => isQuorum(s, i, (j) => j === i || sentInTerm(s, i).confirmed[j] >= read),
          /** Until then, a new leader does not know how much its predecessors have committed. */
          ownTermCommitted: hasCommittedInTerm,
        },
        effect: (s, { i, read }) => {
          s.history.read[read].saw = s.server[i].commitIndex;
        },
      },

      // The disk and crashes.

      sync: {
        when: lag > 0,
        params: { i: Server },
        guard: (s, { i }) => s.server[i].writes.length > 0,
        effect: (s, { i }) => persist(s, i, s.server[i].writes.shift() as Pending),
      },

      /** Pending writes are lost. A server may recover an earlier commit index of its own, for example from a snapshot. */
      restart: {
        role: "fault",
        environment: true,
        params: { i: Server, commitIndex: Index },
        guard: {
          wasCommitted: (s, { i, commitIndex }) => commitIndex <= Math.min(s.server[i].commitIndex, s.server[i].log.length),
          onDisk: (s, { i, commitIndex }) => holds(s.server[i].disk.log, commitIndex, termAt(s.server[i].log, commitIndex)),
          /**
           * The entry was committed no later than in the disk's term. Otherwise the server could still follow the leader of a
           * term in between, which may lack the entry and overwrite it.
           */
          termOnDisk: (s, { i, commitIndex }) =>
            commitIndex === 0 || Term.some((t) => t <= s.server[i].disk.currentTerm && s.sent[t].commitIndex >= commitIndex),
        },
        effect: (s, { i, commitIndex }) => {
          const self = s.server[i];
          self.currentTerm = self.disk.currentTerm;
          self.votedFor = self.disk.votedFor;
          self.log = [...self.disk.log];
          self.role = "follower";
          self.commitIndex = commitIndex;
          self.appliedIndex = 0;
          self.writes = [];
        },
      },
    },

    invariants: {
      /** At most one leader is elected in a term. */
      electionSafety: (s) => Term.every((term) => s.sent[term].leaders.size <= 1),

      /** If two logs have an entry with the same index and term, they are identical up to that entry. */
      logMatching: (s) =>
        Server.every((i) =>
          Server.every((j) => {
            const [one, other] = [s.server[i].log, s.server[j].log];
            const lastInCommon = one.findLastIndex(({ term }, k) => k < other.length && other[k].term === term);
            return agree(one, other, lastInCommon + 1);
          }),
        ),

      /** An entry committed in one term is in the log of every leader of a later term. */
      leaderCompleteness: (s) =>
        Term.every((term) => {
          const { log, commitIndex } = s.sent[term];
          for (let later = term + 1; later <= terms; later++) {
            if (s.sent[later].leaders.size > 0 && !agree(log, s.sent[later].log, commitIndex)) return false;
            // That term has committed the same entries, so its own turn covers the terms after it.
            if (s.sent[later].commitIndex >= commitIndex) return true;
          }
          return true;
        }),

      /** A server applies only entries that some leader committed, and no leader ever committed others at those indexes. */
      stateMachineSafety: (s) =>
        Server.every((i) => {
          const { log, commitIndex } = s.server[i];
          return (
            Term.some((term) => s.sent[term].commitIndex >= commitIndex) &&
            Term.every((term) => agree(log, s.sent[term].log, Math.min(commitIndex, s.sent[term].commitIndex)))
          );
        }),

      /** A read sees every entry that was committed when it began. */
      readsLinearizable: when(reads > 0, (s) =>
        ReadId.every((read) => {
          const { mustSee, saw } = s.history.read[read];
          return saw === null || saw >= mustSee;
        }),
      ),
    },

    steps: {
      /** Only a restart takes a server back to earlier voters. */
      changesApplyInOrder: when(
        refines && changesOnApply,
        (before, after, { name }) =>
          name === "restart" || Server.every((i) => after.server[i].appliedIndex >= before.server[i].appliedIndex),
      ),
    },

    witnesses: {
      /** A follower knows that its log is full and committed. */
      followerCommits: (s) => Server.some((i) => s.server[i].role === "follower" && s.server[i].commitIndex === entries),

      committedBeforeLeadersDisk: when(lag > 0 && constants.servers > 2, (s) =>
        Server.some((i) => s.server[i].role === "leader" && s.server[i].commitIndex > s.server[i].disk.log.length),
      ),

      readAnswered: when(reads > 0, (s) => s.history.read[1].saw !== null),

      twoChangesCommitted: when(hasChanges, (s) =>
        Server.some((i) => s.server[i].commitIndex === entries && countChangesAfter(s.server[i].log, 0) >= 2),
      ),

      /** A server has voted for two candidates of one term, because the second was already the leader. */
      voteReplaced: when(freedoms && constants.servers > 2, (s) =>
        Term.some((term) => Server.some((i) => Server.count((j) => s.sent[term].candidate[j].votes.has(i)) > 1)),
      ),

      /** A server has deleted an entry that it had stored, and has not replaced it. */
      logTruncated: when(freedoms && terms > 1, (s) =>
        Server.some((i) =>
          Term.some((term) => {
            const { log, acknowledged } = s.sent[term];
            const stored = s.server[i].disk.log;
            return stored.length < acknowledged[i] && agree(stored, log, stored.length);
          }),
        ),
      ),

      /** A leader has committed an entry of an earlier term, which no other leader had committed. */
      oldEntryCommitted: when(earlyCommits && terms > 1, (s) =>
        Term.some((term) => {
          const { log, commitIndex } = s.sent[term];
          const isFirst = Term.every((other) => other === term || s.sent[other].commitIndex < commitIndex);
          return isFirst && termAt(log, commitIndex) < term;
        }),
      ),

      /** The first voter has committed the entry that adds a second, which does not have it. */
      secondVoterCommitted: when(soleVoterCommits && constants.voters === 1, (s) =>
        Term.some((term) => {
          const { log, commitIndex, acknowledged } = s.sent[term];
          return (
            commitIndex > 0 &&
            log[commitIndex - 1].term === term &&
            votersAt(log, commitIndex).some((j) => acknowledged[j] === 0)
          );
        }),
      ),

      retryCommitted: when(freedoms && requests, (s) =>
        Term.some((term) => committedCommands(s.sent[term]).length < s.sent[term].commitIndex),
      ),
    },

    refines: {
      replicatedLog: refinesLog(refines, Server, { entries, commands: terms * values, reads }, (s) => ({
        log: longestLog(Term.values.map((term) => committedCommands(s.sent[term]))),
        applied: (i) => committedCommands(s.server[i]),
        reads: ReadId.filter((read) => read <= s.readsBegun).map((read) => s.history.read[read]),
      })),
    },

    reasons: {
      timeout: { notLeader: "A leader must step down before it starts an election." },
      updateTerm: {
        begun: (s, { term }) => {
          const candidate = Server.values.find((j) => s.server[j].currentTerm === term && s.server[j].votedFor === j);
          return candidate === undefined
            ? `No candidate has term ${term} on disk. Either one asked for votes too early, or its timeout is not logged.\n` +
                "A pre-vote does not start a term."
            : `${Server.nameOf(candidate)} asked for votes before term ${term} was on its disk.\n${explainEarlyRequest(s, candidate)}`;
        },
      },
      grantVote: {
        requested: (s, { j }) =>
          `The candidate may not ask for votes until it has the voter's term on disk.\n${explainEarlyRequest(s, j)}`,
      },
      becomeLeader: { elected: explainMissingVotes },
      advanceCommitIndex: {
        acknowledged: explainMissingCopies,
        ownTerm: "The entry is of an earlier term, so copies on a majority do not commit it.",
      },
      learnCommitIndex: {
        committed:
          "No leader up to the server's term has committed this entry. Learning it from a later term is not supported.",
      },
      changeVoters: {
        when: "It needs the constant `voters`, the number of servers that vote at first.",
        oneServer: "A change must add or remove exactly one voter. Joint consensus is not supported.",
      },
      applyChange: { when: "It needs the constant `changesOnApply` to be true." },
      sync: { when: "It needs the constant `lag` to be above 0. Set it to the most writes that may be pending on a server." },
      restart: {
        termOnDisk:
          "This index was committed in a later term than the one on the server's disk, so an older leader could overwrite it.\n" +
          "Store a commit index or a snapshot only after the term in which the server learned of it.",
      },
      beginRead: { when: NEEDS_READS },
      confirmLeader: { when: NEEDS_READS },
      answerRead: {
        when: NEEDS_READS,
        leader: "For a read at a follower, log this step on the leader, when it sends the read index.",
        confirmed: "No majority has confirmed the leader since the read began. Reads under a lease are not supported.",
      },
    },

    // A duplicated or resent message makes correct code take these steps again.
    repeatable: {
      updateTerm: (s, { i, term }) => s.server[i].currentTerm === term,
      grantVote: (s, { i, j }) => s.server[i].votedFor === j,
      becomeLeader: isLeader,
      stepDown: (s, { i }) => s.server[i].role === "follower",
      advanceCommitIndex: (s, { i, index }) => isLeader(s, { i }) && s.server[i].commitIndex === index,
      lowerCommitIndex: (s, { i, index }) => s.server[i].commitIndex <= index,
      learnCommitIndex: (s, { i, index }) => s.server[i].commitIndex === index,
      applyChange: (s, { i, index }) => s.server[i].appliedIndex === index,
      recordLeader: (s, { i, j }) => s.server[i].votedFor === j && sentInTerm(s, i).leaders.has(j),
    },

    followUps: {
      // Figure 2: if the request's commit index is higher, the follower takes it, but no further than the request's last entry.
      acceptEntries: (s, { i, prevLogIndex, count, commitIndex }) =>
        commitIndex > s.server[i].commitIndex
          ? { action: "lowerCommitIndex", args: { i, index: prevLogIndex + count } }
          : undefined,
    },
  });

  const takesRequest = {
    submitted: (s: ClientState, { value }: { value: number }) => isSubmitted(s, value),
    /** A client may retry with any leader. */
    notInLog: (s: State, { i, value }: Self & { value: number }) =>
      freedoms || s.server[i].log.every((entry) => entry.value !== value),
  };
  return serveRequests(requests, protocol, {
    commands: values,
    guards: { appendEntry: takesRequest, changeVoters: takesRequest },
    isCommitted: (s, command) =>
      Server.some((i) => s.server[i].log.slice(0, s.server[i].commitIndex).some(({ value }) => value === command)),
  });
};

type RaftDiskState = Read<ReturnType<typeof raftDisk>["state"]>;

raftDisk.followDefaults = {
  terms: 250,
  entries: 10_000,
  values: 1_000,
  reads: 1_000,
  lag: 0,
  freedoms: true,
  earlyCommits: true,
  soleVoterCommits: true,
};
raftDisk.followOptions = {
  // The invariants follow from the guards, and are too slow to evaluate after every step of a long run.
  invariants: "end",
  grows: {
    terms: (s: RaftDiskState) => Math.max(...Object.values(s.server).map(({ currentTerm }) => currentTerm)),
    entries: (s: RaftDiskState) => Math.max(...Object.values(s.server).map(({ log }) => log.length)),
    reads: (s: RaftDiskState) => s.readsBegun,
  },
} as const;
