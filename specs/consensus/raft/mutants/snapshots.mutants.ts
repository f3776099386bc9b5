// Mutants with bugs in log compaction.
import { instance, mutantsOf, s1 } from "../raft-instance.ts";
import { withSnapshots } from "../variants/snapshots.ts";

const mutant = mutantsOf(withSnapshots);

export const compaction = instance(
  { servers: 3, terms: 2, entries: 1, inFlight: 1, snapshots: true },
  {
    name: "compaction",
    outOfReach: ["olderTermCommitted"],
    expect: { states: 70_173, generated: 383_500, depth: 36 },
  },
);

export const compactsTooMuch = mutant(compaction, "a snapshot is taken of what is not committed", {
  actions: {
    takeSnapshot: { guard: { committed: () => true } },
    /** Acknowledges no more than was sent, or the leader would look up entries that it never had. */
    acknowledgeSnapshot: {
      effect: (s, { m }) => {
        const matchIndex = Math.min(s.server[m.to].snapshotIndex, m.prevLogIndex + m.entries.length);
        s.network.reply(m, { type: "AppendEntriesResponse", term: m.term, success: true, matchIndex });
      },
    },
  },
  breaks: "stateMachineSafety",
  after: 9,
  also: ["matchIndexIsAccurate", "committedIsOnMajority", "committedNeverChanges"],
});

export const keepsConflict = mutant(compaction, "a server that installs a snapshot keeps its log, though it conflicts", {
  actions: {
    installSnapshot: {
      effect: (s, { m }) => {
        const self = s.server[m.to];
        const matchIndex = m.entries.length;
        if (self.log.length < matchIndex) self.log = [...m.entries];
        self.snapshotIndex = Math.max(self.snapshotIndex, matchIndex);
        self.commitIndex = Math.max(self.commitIndex, matchIndex);
        s.network.reply(m, { type: "AppendEntriesResponse", term: m.term, success: true, matchIndex });
      },
    },
  },
  breaks: "stateMachineSafety",
  after: 22,
  also: ["matchIndexIsAccurate"],
});

export const neverSends = mutant(compaction, "a leader never sends a snapshot", {
  actions: { sendSnapshot: { when: false } },
  breaks: "snapshotInstalled",
});

/** With two entries and two messages in flight, a snapshot can arrive after an entry that follows it. Only the first server leads. */
export const lateSnapshot = instance(
  { servers: 3, terms: 1, entries: 2, inFlight: 2, snapshots: true },
  {
    name: "late-snapshot",
    outOfReach: ["leaderInTerm2", "olderTermCommitted", "truncation", "leaderStepsDown"],
    allow: {
      oneCandidate: (_before, _after, { name, args }) => name !== "timeout" || args.i === s1,
      onlyLeaderCompacts: (_before, _after, { name, args }) => name !== "takeSnapshot" || args.i === s1,
    },
    expect: { states: 150_247, generated: 954_350, depth: 36 },
  },
);

export const dropsLaterEntries = mutant(lateSnapshot, "a server that installs a snapshot drops the entries that follow it", {
  actions: {
    installSnapshot: {
      effect: (s, { m }) => {
        const self = s.server[m.to];
        const matchIndex = m.entries.length;
        self.log = [...m.entries];
        self.snapshotIndex = Math.max(self.snapshotIndex, matchIndex);
        self.commitIndex = matchIndex;
        s.network.reply(m, { type: "AppendEntriesResponse", term: m.term, success: true, matchIndex });
      },
    },
  },
  breaks: "committedNeverChanges",
  after: 22,
  also: ["stateMachineSafety", "matchIndexIsAccurate", "committedIsOnMajority", "commitIndexIsKept"],
});
