/**
 * Raft with log compaction. A server may replace committed entries with a snapshot of its state machine. A follower that needs
 * discarded entries is sent the snapshot instead.
 *
 * Source:     Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX ATC 2014, section 7.
 * Simplified: A state machine's state is the list of entries applied to it. So the log still holds the entries up to
 *             `snapshotIndex`, but no action may look them up. A snapshot is sent in one message.
 */
import { type GuardState, range, spec } from "../../../language/index.ts";
import { initOf, variantOf } from "../../../variant.ts";
import { becomeFollower, hasEntry, type PlainRaft, receives, type ServerId } from "../raft.ts";
import { extendState, type Raft, restrict } from "./extend.ts";

export const noSnapshot = { snapshotIndex: 0 };

export const withSnapshots = (raft: Raft, constants: PlainRaft) => {
  const { keys: Server, values: server } = raft.state.server;
  const Term = raft.state.history.fields.leaders.keys;
  const base = extendState(raft, {
    /** The index of the last entry in the server's snapshot. */
    server: { snapshotIndex: server.fields.commitIndex },
    durable: noSnapshot,
    messages: { InstallSnapshotRequest: { term: Term, entries: server.fields.log } },
  });
  const { network } = base.state;
  const { appendEntries, heartbeat, acceptAppendEntriesRequest, rejectAppendEntriesRequest } = base.actions;
  type State = GuardState<typeof base.state>;

  /** Whether leader `i` still has the next entry that `j` needs. */
  const hasNextEntry = (s: State, { i, j }: { i: ServerId; j: ServerId }) =>
    s.server[i].nextIndex[j] > s.server[i].snapshotIndex;
  /** Whether the receiver can still compare the entry that precedes those of the request. */
  const isKnown = (s: State, { m }: { m: { to: ServerId; prevLogIndex: number } }) =>
    m.prevLogIndex >= s.server[m.to].snapshotIndex;

  const variant = spec({
    name: "raft",
    state: base.state,
    symmetric: [Server],
    init: initOf(base),

    actions: {
      ...base.actions,

      // Discarded entries can be neither sent nor compared.

      appendEntries: restrict(appendEntries, hasNextEntry),
      heartbeat: restrict(heartbeat, hasNextEntry),
      acceptAppendEntriesRequest: { ...acceptAppendEntriesRequest, guard: { ...acceptAppendEntriesRequest.guard, isKnown } },
      rejectAppendEntriesRequest: restrict(
        rejectAppendEntriesRequest,
        (s, { m }) => m.term < s.server[m.to].currentTerm || isKnown(s, { m }),
      ),

      takeSnapshot: {
        params: { i: Server, index: range(1, constants.entries) },
        by: "i",
        guard: {
          further: (s, { i, index }) => index > s.server[i].snapshotIndex && index <= s.server[i].log.length,
          committed: (s, { i, index }) => index <= s.server[i].commitIndex,
        },
        effect: (s, { i, index }) => {
          s.server[i].snapshotIndex = index;
        },
      },

      /** A restarted server resumes from its snapshot. */
      restoreSnapshot: {
        params: { i: Server },
        by: "i",
        guard: (s, { i }) => s.server[i].commitIndex < s.server[i].snapshotIndex,
        effect: (s, { i }) => {
          s.server[i].commitIndex = s.server[i].snapshotIndex;
        },
      },

      /** The leader sends its snapshot when it has already discarded the next entry that the follower needs. */
      sendSnapshot: {
        params: { i: Server, j: Server },
        by: "i",
        guard: (s, { i, j }) => s.server[i].role === "leader" && i !== j && !hasNextEntry(s, { i, j }),
        effect: (s, { i, j }) => {
          const { currentTerm, log, snapshotIndex } = s.server[i];
          const entries = log.slice(0, snapshotIndex);
          s.network.send({ type: "InstallSnapshotRequest", from: i, to: j, term: currentTerm, entries });
        },
      },

      /**
       * A follower installs a snapshot. If its log has the snapshot's last entry, it also has all earlier ones, and is kept.
       * Otherwise the log is discarded. A candidate learns that its term has a leader, and steps down.
       */
      installSnapshot: {
        ...receives(network.any("InstallSnapshotRequest")),
        guard: (s, { m }) => m.term === s.server[m.to].currentTerm && s.server[m.to].role !== "leader",
        effect: (s, { m }) => {
          const self = s.server[m.to];
          const matchIndex = m.entries.length;
          if (self.role === "candidate") becomeFollower(self, Server);
          if (!hasEntry(self.log, matchIndex, m.entries[matchIndex - 1].term)) self.log = [...m.entries];
          self.snapshotIndex = Math.max(self.snapshotIndex, matchIndex);
          self.commitIndex = Math.max(self.commitIndex, matchIndex);
          s.network.reply(m, { type: "AppendEntriesResponse", term: m.term, success: true, matchIndex });
        },
      },

      /** A follower acknowledges the entries in its snapshot. They are committed, so the leader must have them too. */
      acknowledgeSnapshot: {
        ...receives(network.any("AppendEntriesRequest")),
        guard: (s, { m }) => m.term === s.server[m.to].currentTerm && s.server[m.to].role === "follower" && !isKnown(s, { m }),
        effect: (s, { m }) => {
          const matchIndex = s.server[m.to].snapshotIndex;
          s.network.reply(m, { type: "AppendEntriesResponse", term: m.term, success: true, matchIndex });
        },
      },

      dropStaleSnapshot: {
        ...receives(network.any("InstallSnapshotRequest")),
        guard: (s, { m }) => m.term < s.server[m.to].currentTerm,
        effect: (s, { m }) => s.network.consume(m),
      },
    },

    witnesses: {
      /** A follower is about to install a snapshot that goes beyond its commit index. */
      snapshotInstalled: (s) =>
        s.network.where({ type: "InstallSnapshotRequest" }).some((m) => {
          const { currentTerm, role, commitIndex } = s.server[m.to];
          return m.term === currentTerm && role === "follower" && commitIndex < m.entries.length;
        }),
    },
  });

  return variantOf(base, variant);
};
