// Published results about each protocol, with the instance, mutant or file that reproduces each.
// docs/explanation/results/known-results.md is generated from this. Leave out a result that the
// protocol's page already shows with a run.

/** Maps each protocol to its statements, and each statement to its evidence. */
export type Results = Readonly<Record<string, Readonly<Record<string, string>>>>;

const commit: Results = {
  "transaction-commit": { "34 states with three resource managers": "3" },
  "two-phase-commit": {
    "288 states with three resource managers": "3",
    "50,816 states with six resource managers": "6",
  },
  "two-phase-commit-recovery": {
    "a transfer of money: both vote yes, one votes no, or the coordinator is gone":
      "test/specs/commit/two-phase-commit/two-phase-commit-recovery-exercise.test.ts",
    "the participants are blocked exactly when all reachable participants are ready":
      "test/specs/commit/two-phase-commit/two-phase-commit-recovery-exercise.test.ts",
    "what each variant costs in messages and forced writes":
      "test/golden/two-phase-commit-recovery-costs.txt",
    "the sites can disagree if an in-doubt participant aborts alone":
      "who is in doubt and has waited too long aborts",
  },
  "three-phase-commit": {
    "nobody is blocked if sites only crash": "live",
    "it sends 6N messages, where two-phase commit sends 4N":
      "docs/explanation/tables/atomic-commit.md",
  },
  "paxos-commit": {
    "the crash of one of three acceptors blocks nobody": "one-fault",
    "with F = 0 it is two-phase commit, except that late votes are recorded": "2-1-2",
    "with F = 0 a crash of the only acceptor blocks everybody": "in-doubt",
  },
};

const consensus: Results = {
  paxos: {
    "185,369 states with three acceptors, two values and three ballots": "3-2-3",
    "a value that nobody proposed can be chosen if an acceptor changes the value that it votes for":
      "a vote for what was never proposed",
    "competing proposers can spend any number of ballots without a decision":
      "test/specs/consensus/undecided.test.ts",
  },
  "multi-paxos": {
    "a stable leader needs one round trip for a command":
      "docs/explanation/tables/replicated-log.md",
  },
  raft: {
    "an entry of an older term must not be committed by counting (figure 8)":
      "an entry of an older term is committed by counting",
    "five servers, an entry on three of them, and the leader crashes":
      "test/specs/consensus/raft/raft-exercise.large.test.ts",
    "a server must not return with an empty disk":
      "a server starts again with an empty disk, under the same name",
    "the length of a follower's log must not count as an acknowledgement":
      "a leader takes what a follower has for what they agree on, though it refused",
    "a late acknowledgement from the disk must not count for a newer write":
      "specs/lessons/append-race.ts",
    "an entry of a single server counts only once it is on disk": "specs/lessons/early-reply.ts",
    "a leader that steps down keeps its log":
      "a leader that steps down gives up what it does not know to be committed",
    "a leader answers reads only after it has heard from a majority":
      "a read is served without hearing from a majority",
    "a lease must allow for clock drift": "a clock drifts further than the lease allows for",
  },
  zab: {
    "a history must be on disk before a new leader is acknowledged (ZOOKEEPER-4646)":
      "a server acknowledges a new leader before its history is on disk",
    "a history must be on disk before the new epoch (ZOOKEEPER-4643)":
      "a server writes the new epoch to disk before the history",
    "Paxos, Raft and Zab compared": "docs/explanation/tables/replicated-log.md",
  },
};

const replication: Results = {
  "leader-follower": {
    "synchronous: one slow follower stops the leader": "synchronous-slow-follower",
    "truncation by the high watermark loses acknowledged writes (KIP-101)": "high-water-mark",
  },
  "quorum-register": {
    "a read can be stale whenever W + R <= N": "test/golden/quorum-table.txt",
    "how many faults reads and writes tolerate for each N, W and R": "test/golden/quorum-table.txt",
  },
  "quorum-overlap": {
    "N = 5 with W = R = 3": "5-3-3",
    "N = 7 with W = R = 4": "7-4-4",
    "two halves of the replicas need not intersect": "4-2-2",
  },
  "consistency-levels": {
    "what each pair of levels guarantees": "docs/explanation/tables/consistency-levels.md",
  },
  "multi-leader": {
    "version vectors keep both carts": "version-vectors",
    "two replicas change a document's title concurrently, at the times 100 and 101: last writer wins loses the first title, and version vectors keep both":
      "test/specs/replication/multi-leader/multi-leader-exercise.test.ts",
  },
};

const others: Results = {
  "distributed-locking": { "the locks of a crashed holder are held forever": "crashes" },
  "deadlock-detection": {
    "three deadlocked transactions, with each as the victim": "docs/explanation/tables/deadlock.md",
  },
  "snapshot-isolation": {
    "validating reads prevents write skew and the read-only anomaly": "serializable",
    "a snapshot that misses an earlier commit still in flight is not monotonic":
      "a reader does not wait for a commit in flight",
  },
  "isolation-levels": {
    "which level allows which anomaly": "docs/explanation/tables/isolation-levels.md",
  },
  "lamport-mutex": {
    "724,274 states with three processes": "3",
  },
  "range-partitioning": {
    "what each query reads under three choices of key": "docs/explanation/tables/partitioning.md",
  },
  "hash-partitioning": {
    "ranges, hashes and rings compared": "docs/explanation/tables/partitioning.md",
  },
  "consistent-hashing": {
    "a ring of four nodes, with one added, with one removed, and with virtual nodes":
      "test/specs/partitioning/consistent-hashing/ring.test.ts",
  },
  fragmentation: {
    "employees and departments over London, New York and Tokyo":
      "test/specs/partitioning/fragmentation/fragments.test.ts",
  },
  "distributed-query": {
    "the bytes that each kind of join sends": "docs/explanation/tables/joins.md",
  },
  "fragmented-query": { "columns at different sites are joined by their keys": "whole" },
  raid: {
    "a crash between data and parity (the write hole)": "write-hole",
    "disks needed, and writes to each disk": "test/specs/storage/raid/raid-layout.test.ts",
  },
};

export const results: Results = { ...commit, ...consensus, ...replication, ...others };
