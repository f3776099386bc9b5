// The catalogue lists every protocol by family. Each protocol's module exports its spec, instances and mutants, and is loaded
// on demand. `npm run record` adds the line of a new spec.

/** A protocol of the catalogue, whose module is loaded on demand. */
export interface Protocol {
  /** The name of the spec, which is also the prefix of its instances' names. */
  readonly protocol: string;
  readonly family: string;
  load(): Promise<Record<string, unknown>>;
}

/** Every protocol that Quorate specifies, grouped by family. */
export const catalogue: readonly Protocol[] = [
  { protocol: "transaction-commit", family: "commit", load: () => import("./commit/transaction-commit.instances.ts") },
  {
    protocol: "two-phase-commit",
    family: "commit",
    load: () => import("./commit/two-phase-commit/two-phase-commit.instances.ts"),
  },
  {
    protocol: "two-phase-commit-recovery",
    family: "commit",
    load: () => import("./commit/two-phase-commit/recovery/two-phase-commit-recovery.instances.ts"),
  },
  {
    protocol: "two-phase-commit-replacement",
    family: "commit",
    load: () => import("./commit/two-phase-commit/two-phase-commit-replacement.instances.ts"),
  },
  {
    protocol: "three-phase-commit",
    family: "commit",
    load: () => import("./commit/three-phase-commit/three-phase-commit.instances.ts"),
  },
  {
    protocol: "three-phase-commit-recovery",
    family: "commit",
    load: () => import("./commit/three-phase-commit/three-phase-commit-recovery.instances.ts"),
  },
  { protocol: "paxos-commit", family: "commit", load: () => import("./commit/paxos-commit/paxos-commit.instances.ts") },

  { protocol: "consensus", family: "consensus", load: () => import("./consensus/consensus.instances.ts") },
  { protocol: "replicated-log", family: "consensus", load: () => import("./consensus/replicated-log.instances.ts") },
  {
    protocol: "linearizable-register",
    family: "consensus",
    load: () => import("./consensus/linearizable-register.instances.ts"),
  },
  { protocol: "voting", family: "consensus", load: () => import("./consensus/paxos/voting.instances.ts") },
  { protocol: "paxos", family: "consensus", load: () => import("./consensus/paxos/paxos.instances.ts") },
  { protocol: "paxos-roles", family: "consensus", load: () => import("./consensus/paxos/paxos-roles.instances.ts") },
  { protocol: "multi-paxos", family: "consensus", load: () => import("./consensus/multi-paxos/multi-paxos.instances.ts") },
  {
    protocol: "multi-paxos-on-disk",
    family: "consensus",
    load: () => import("./consensus/multi-paxos/multi-paxos-on-disk.instances.ts"),
  },
  { protocol: "cas-paxos", family: "consensus", load: () => import("./consensus/cas-paxos/cas-paxos.instances.ts") },
  { protocol: "cas-paxos-open", family: "consensus", load: () => import("./consensus/cas-paxos/cas-paxos-open.instances.ts") },
  {
    protocol: "cas-paxos-replacement",
    family: "consensus",
    load: () => import("./consensus/cas-paxos/cas-paxos-replacement.instances.ts"),
  },
  { protocol: "zab", family: "consensus", load: () => import("./consensus/zab/zab.instances.ts") },
  { protocol: "zab-on-disk", family: "consensus", load: () => import("./consensus/zab/zab-on-disk.instances.ts") },
  { protocol: "raft", family: "consensus", load: () => import("./consensus/raft/raft.instances.ts") },
  { protocol: "raft-stable", family: "consensus", load: () => import("./consensus/raft/stable/raft-stable.instances.ts") },
  { protocol: "raft-disk", family: "consensus", load: () => import("./consensus/raft/raft-disk.instances.ts") },
  {
    protocol: "leader-election",
    family: "consensus",
    load: () => import("./consensus/leader-election/leader-election.instances.ts"),
  },
  {
    protocol: "primary-backup",
    family: "consensus",
    load: () => import("./consensus/primary-backup/primary-backup.instances.ts"),
  },
  {
    protocol: "primary-backup-on-disk",
    family: "consensus",
    load: () => import("./consensus/primary-backup/primary-backup-on-disk.instances.ts"),
  },
  {
    protocol: "byzantine-broadcast",
    family: "consensus",
    load: () => import("./consensus/byzantine-broadcast/byzantine-broadcast.instances.ts"),
  },
  { protocol: "client-sessions", family: "consensus", load: () => import("./consensus/client-sessions.instances.ts") },
  { protocol: "raft-rejoin", family: "consensus", load: () => import("./consensus/raft/raft-rejoin.instances.ts") },
  { protocol: "paxos-progress", family: "consensus", load: () => import("./consensus/paxos/paxos-progress.instances.ts") },
  { protocol: "raft-progress", family: "consensus", load: () => import("./consensus/raft/raft-progress.instances.ts") },
  { protocol: "small-raft", family: "consensus", load: () => import("./consensus/small-raft.instances.ts") },

  {
    protocol: "quorum-overlap",
    family: "replication",
    load: () => import("./replication/quorum-store/quorum-overlap.instances.ts"),
  },
  {
    protocol: "quorum-register",
    family: "replication",
    load: () => import("./replication/quorum-store/quorum-register.instances.ts"),
  },
  {
    protocol: "quorum-replacement",
    family: "replication",
    load: () => import("./replication/quorum-store/quorum-replacement.instances.ts"),
  },
  { protocol: "quorum-cas", family: "replication", load: () => import("./replication/quorum-store/quorum-cas.instances.ts") },
  {
    protocol: "leader-follower",
    family: "replication",
    load: () => import("./replication/leader-follower/leader-follower.instances.ts"),
  },
  {
    protocol: "leader-follower-epochs",
    family: "replication",
    load: () => import("./replication/leader-follower/leader-follower-epochs.instances.ts"),
  },
  {
    protocol: "sloppy-quorum",
    family: "replication",
    load: () => import("./replication/sloppy-quorum/sloppy-quorum.instances.ts"),
  },
  {
    protocol: "hinted-handoff",
    family: "replication",
    load: () => import("./replication/sloppy-quorum/hinted-handoff.instances.ts"),
  },
  {
    protocol: "consistency-levels",
    family: "replication",
    load: () => import("./replication/consistency-levels/consistency-levels.instances.ts"),
  },
  {
    protocol: "read-concerns",
    family: "replication",
    load: () => import("./replication/consistency-levels/read-concerns.instances.ts"),
  },
  {
    protocol: "multi-leader",
    family: "replication",
    load: () => import("./replication/multi-leader/multi-leader.instances.ts"),
  },
  {
    protocol: "multi-leader-async",
    family: "replication",
    load: () => import("./replication/multi-leader/multi-leader-async.instances.ts"),
  },
  {
    protocol: "crdt-counter",
    family: "replication",
    load: () => import("./replication/crdts/crdt-counter.instances.ts"),
  },
  {
    protocol: "crdt-register",
    family: "replication",
    load: () => import("./replication/crdts/crdt-register.instances.ts"),
  },
  {
    protocol: "crdt-set",
    family: "replication",
    load: () => import("./replication/crdts/crdt-set.instances.ts"),
  },
  {
    protocol: "crdt-sequence",
    family: "replication",
    load: () => import("./replication/crdts/crdt-sequence.instances.ts"),
  },
  {
    protocol: "crdt-operations",
    family: "replication",
    load: () => import("./replication/crdts/crdt-operations.instances.ts"),
  },
  {
    protocol: "operational-transform",
    family: "replication",
    load: () => import("./replication/operational-transform/operational-transform.instances.ts"),
  },
  {
    protocol: "operational-transform-server",
    family: "replication",
    load: () => import("./replication/operational-transform/operational-transform-server.instances.ts"),
  },
  { protocol: "cap", family: "replication", load: () => import("./replication/cap.instances.ts") },
  {
    protocol: "mode-change",
    family: "replication",
    load: () => import("./replication/leader-follower/mode-change.instances.ts"),
  },

  {
    protocol: "range-partitioning",
    family: "partitioning",
    load: () => import("./partitioning/range-partitioning/range-partitioning.instances.ts"),
  },
  {
    protocol: "hash-partitioning",
    family: "partitioning",
    load: () => import("./partitioning/hash-partitioning/hash-partitioning.instances.ts"),
  },
  {
    protocol: "slot-migration",
    family: "partitioning",
    load: () => import("./partitioning/hash-partitioning/slot-migration.instances.ts"),
  },
  {
    protocol: "linear-hashing",
    family: "partitioning",
    load: () => import("./partitioning/hash-partitioning/linear-hashing.instances.ts"),
  },
  {
    protocol: "consistent-hashing",
    family: "partitioning",
    load: () => import("./partitioning/consistent-hashing/consistent-hashing.instances.ts"),
  },
  {
    protocol: "fragmentation",
    family: "partitioning",
    load: () => import("./partitioning/fragmentation/fragmentation.instances.ts"),
  },
  {
    protocol: "distributed-query",
    family: "partitioning",
    load: () => import("./partitioning/distributed-query/distributed-query.instances.ts"),
  },
  {
    protocol: "fragmented-query",
    family: "partitioning",
    load: () => import("./partitioning/distributed-query/fragmented-query.instances.ts"),
  },

  {
    protocol: "two-phase-locking",
    family: "transactions",
    load: () => import("./transactions/two-phase-locking/two-phase-locking.instances.ts"),
  },
  {
    protocol: "snapshot-isolation",
    family: "transactions",
    load: () => import("./transactions/snapshot-isolation/snapshot-isolation.instances.ts"),
  },
  {
    protocol: "timestamp-ordering",
    family: "transactions",
    load: () => import("./transactions/timestamp-ordering.instances.ts"),
  },
  { protocol: "commit-wait", family: "transactions", load: () => import("./transactions/commit-wait.instances.ts") },
  {
    protocol: "deadlock-detection",
    family: "transactions",
    load: () => import("./transactions/deadlock-detection/deadlock-detection.instances.ts"),
  },
  {
    protocol: "lock-service",
    family: "transactions",
    load: () => import("./transactions/lock-service/lock-service.instances.ts"),
  },
  {
    protocol: "timed-lease",
    family: "transactions",
    load: () => import("./transactions/lock-service/timed-lease.instances.ts"),
  },
  {
    protocol: "isolation-levels",
    family: "transactions",
    load: () => import("./transactions/snapshot-isolation/isolation-levels.instances.ts"),
  },
  {
    protocol: "distributed-locking",
    family: "transactions",
    load: () => import("./transactions/two-phase-locking/distributed-locking.instances.ts"),
  },
  {
    protocol: "parallel-snapshot-isolation",
    family: "transactions",
    load: () => import("./transactions/snapshot-isolation/parallel-snapshot-isolation.instances.ts"),
  },

  {
    protocol: "write-ahead-log",
    family: "storage",
    load: () => import("./storage/write-ahead-log/write-ahead-log.instances.ts"),
  },
  { protocol: "raid", family: "storage", load: () => import("./storage/raid/raid.instances.ts") },
  { protocol: "shadow-copy", family: "storage", load: () => import("./storage/shadow-copy.instances.ts") },

  { protocol: "links", family: "dissemination", load: () => import("./dissemination/links.instances.ts") },
  { protocol: "gossip", family: "dissemination", load: () => import("./dissemination/gossip/gossip.instances.ts") },
  {
    protocol: "gossip-membership",
    family: "dissemination",
    load: () => import("./dissemination/gossip/gossip-membership.instances.ts"),
  },
  {
    protocol: "failure-detector",
    family: "dissemination",
    load: () => import("./dissemination/failure-detector.instances.ts"),
  },

  { protocol: "lamport-mutex", family: "clocks", load: () => import("./clocks/lamport-mutex/lamport-mutex.instances.ts") },
  { protocol: "logical-clocks", family: "clocks", load: () => import("./clocks/logical-clocks/logical-clocks.instances.ts") },
  { protocol: "consistent-cut", family: "clocks", load: () => import("./clocks/logical-clocks/consistent-cut.instances.ts") },

  // Everyday backend patterns, written with processes.
  { protocol: "outbox", family: "patterns", load: () => import("./patterns/outbox.instances.ts") },
  { protocol: "idempotency-keys", family: "patterns", load: () => import("./patterns/idempotency-keys.instances.ts") },
  { protocol: "cache-aside", family: "patterns", load: () => import("./patterns/cache-aside.instances.ts") },
  { protocol: "job-queue", family: "patterns", load: () => import("./patterns/job-queue.instances.ts") },
  { protocol: "timed-job", family: "patterns", load: () => import("./patterns/timed-job.instances.ts") },
  { protocol: "saga", family: "patterns", load: () => import("./patterns/saga.instances.ts") },
  {
    protocol: "optimistic-concurrency",
    family: "patterns",
    load: () => import("./patterns/optimistic-concurrency.instances.ts"),
  },
  { protocol: "schema-migration", family: "patterns", load: () => import("./patterns/schema-migration.instances.ts") },
  { protocol: "resumable-stream", family: "patterns", load: () => import("./patterns/resumable-stream.instances.ts") },

  // Published bugs of real systems, and their fixes. docs/explanation/lessons.md describes them.
  { protocol: "redlock", family: "lessons", load: () => import("./lessons/redlock.instances.ts") },
  { protocol: "kafka-truncation", family: "lessons", load: () => import("./lessons/kafka-truncation.instances.ts") },
  { protocol: "single-server-change", family: "lessons", load: () => import("./lessons/single-server-change.instances.ts") },
  { protocol: "zab-epoch", family: "lessons", load: () => import("./lessons/zab-epoch.instances.ts") },
  { protocol: "implicit-commit", family: "lessons", load: () => import("./lessons/implicit-commit.instances.ts") },
  { protocol: "partial-partition", family: "lessons", load: () => import("./lessons/partial-partition.instances.ts") },
  { protocol: "early-reply", family: "lessons", load: () => import("./lessons/early-reply.instances.ts") },
  { protocol: "append-race", family: "lessons", load: () => import("./lessons/append-race.instances.ts") },
  { protocol: "dns-race", family: "lessons", load: () => import("./lessons/dns-race.instances.ts") },
];
