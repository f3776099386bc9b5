// A mutant with a bug in how a follower replies to a pipelining leader.
import { mutant } from "../../../language/index.ts";
import { instance, log, s1, s2, s3, situation } from "../raft-instance.ts";

/** The first server leads term 3. The third led term 2 and has two entries of that term that no other server has. */
export const pipelinedDivergence = instance(
  { servers: 3, terms: 4, entries: 2, inFlight: 1, batch: 1 },
  {
    name: "pipelined-divergence",
    expect: { states: 43_364, generated: 665_177, depth: 35 },
    init: situation(
      [
        { currentTerm: 3, votedFor: s1, role: "leader", log: log(1, 3), nextIndex: 2, matchIndex: (j) => (j === s2 ? 1 : 0) },
        { currentTerm: 3, votedFor: s1, log: log(1) },
        { currentTerm: 3, log: log(2, 2) },
      ],
      { 1: s1, 2: s3, 3: s1 },
    ),
    outOfReach: ["leaderInTerm2"],
  },
);

export const acknowledgesUncommitted = mutant(pipelinedDivergence, "a follower acknowledges what it has, committed or not", {
  actions: {
    acknowledgeCommitted: {
      guard: (s, { m }) => m.term === s.server[m.to].currentTerm && s.server[m.to].role === "follower",
      effect: (s, { m }) => {
        // Not beyond the leader's own log, where nothing is to be sent.
        const matchIndex = Math.min(s.server[m.to].log.length, s.server[m.from].log.length);
        s.network.reply(m, { type: "AppendEntriesResponse", term: m.term, success: true, matchIndex });
      },
    },
  },
  breaks: "leaderCompleteness",
  after: 10,
  also: ["stateMachineSafety", "matchIndexIsAccurate", "committedIsOnMajority", "committedNeverChanges"],
});
