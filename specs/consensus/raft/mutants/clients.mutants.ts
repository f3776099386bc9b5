// Instances that check Raft against what its clients are promised, and mutants that break a promise.
import { ids, mutant } from "../../../language/index.ts";
import { instance } from "../raft-instance.ts";

/** Three servers refine the replicated log, message by message. */
export const refined = instance(
  { servers: 3, terms: 2, entries: 1, inFlight: 1, refines: true },
  {
    name: "refined",
    symmetry: true,
    outOfReach: ["olderTermCommitted"],
    expect: { states: 4_750, generated: 24_669, depth: 34 },
  },
);

export const appliedIsReplaced = mutant(refined, "a leader without a committed entry replaces it in what clients see", {
  actions: { grantVote: { guard: { upToDate: () => true } } },
  breaks: "replicatedLog",
  after: 21,
  also: ["leaderCompleteness", "stateMachineSafety", "committedIsOnMajority", "committedNeverChanges"],
});

/** Clients submit two commands, and may retry with the leader of either term. */
export const requests = instance(
  { servers: 2, terms: 2, entries: 2, inFlight: 1, crashes: true, values: 2, requests: true },
  { name: "requests", symmetry: true, outOfReach: ["truncation"], expect: { states: 11_862, generated: 51_672, depth: 36 } },
);

const [first, second] = ids("value", 2).values;

export const inventsCommand = mutant(requests, "a leader logs another command than the client's", {
  actions: {
    clientRequest: {
      effect: (s, { i, value }) => {
        s.server[i].log.push({ term: s.server[i].currentTerm, value: value === first ? second : first });
      },
    },
  },
  breaks: "validity",
  after: 8,
  also: ["logsClientCommand", "replicatedLog"],
});

export const repeatsCommand = mutant(requests, "a leader logs the first command for every client", {
  actions: {
    clientRequest: {
      effect: (s, { i }) => {
        s.server[i].log.push({ term: s.server[i].currentTerm, value: first });
      },
    },
  },
  breaks: "logsClientCommand",
  after: 9,
  also: ["replicatedLog"],
});
