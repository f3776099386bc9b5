// The instances on which the guard mutants of each spec are tried, cheapest first.

interface Selection {
  /** These are searched in full, without symmetry. */
  readonly searched: readonly string[];
  /** The number of random runs for each larger instance. */
  readonly randomRuns?: Readonly<Record<string, number>>;
}

export const INSTANCES: Readonly<Record<string, Selection>> = {
  "cas-paxos-open": { searched: ["two-nodes", "retries"], randomRuns: { refined: 400 } },
  "hinted-handoff": {
    searched: [
      "one-write",
      "replica-hints",
      "strict-hints",
      "sloppy-replies",
      "refined",
      "every-level",
      "competing-writes",
    ],
    randomRuns: { "two-writes": 400 },
  },
  "leader-follower-epochs": { searched: ["sync", "async-replies", "figure-8", "refined"] },
  "multi-paxos-on-disk": {
    searched: ["compaction", "gaps", "refined", "alone", "three-ballots"],
    randomRuns: { "two-slots": 400 },
  },
  "paxos-commit": { searched: ["2-3-1", "two-phase", "1-3-2", "one-fault", "three-ballots"] },
  "primary-backup-on-disk": {
    searched: ["refined", "late-backup", "state-loss", "state-loss-gap"],
    randomRuns: { failback: 400, "three-views": 400, "state-loss-three-views": 400 },
  },
  "quorum-cas": {
    searched: [
      "refined",
      "lineage-after-write",
      "lineage-second-hand",
      "lineage-chained",
      "lineage-any-values",
      "lineage-alone",
      "lineage-forgotten",
      "reused-claims",
      "claiming-read",
      "reads",
      "spare-version",
      "any-order",
      "swaps",
      "lineage-revived",
      "lineage-third-claim",
    ],
    randomRuns: {
      "no-write-back": 400,
      "lineage-read-one": 400,
      "lineage-majorities": 200,
      "lineage-overwritten": 200,
    },
  },
  "raft-disk": {
    searched: [
      "alone",
      "old-entry",
      "slow-disks",
      "takeover",
      "stale-leader",
      "two-removals",
      "refined",
      "two-reading",
      "competing-on-apply",
      "longer-log",
      "applied-removals",
      "early-alone",
      "early-old-entry",
      "free-votes",
      "free-suffix",
      "lagging-term",
      "no-sole-voter",
      "second-voter",
    ],
    randomRuns: { "changes-on-apply": 400, "competing-changes": 400, "early-change": 400 },
  },
  "three-phase-commit-recovery": { searched: ["termination", "refined", "first-returns"] },
  "two-phase-commit-recovery": {
    searched: [
      "1-presumed-commit",
      "1-presumed-nothing",
      "1-presumed-abort",
      "fenced-reader",
      "fenced-writer",
      "coordinator-reader",
    ],
    randomRuns: { "transfer-crashes": 100 },
  },
  "zab-on-disk": {
    searched: ["refined", "two-parts", "conflict", "shorter-history"],
    randomRuns: { "four-epochs": 400 },
  },
};
