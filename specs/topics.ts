// Groups the specs of the catalogue into topics. A topic is a protocol as a textbook would name it, with its variants, and
// has a page in docs/protocols/. `quorate list` finds a topic by any of its names.

/** A spec of a topic. */
export interface TopicSpec {
  /** The spec's name in the catalogue. */
  readonly name: string;
  /** The instance that `quorate check --quick` checks: small, but large enough to exercise the protocol. */
  readonly quick: string;
  readonly description: string;
}

export interface Topic {
  /** The name of the topic's page. */
  readonly name: string;
  readonly title: string;
  /** Abbreviations, techniques and systems that people look for. */
  readonly aliases: readonly string[];
  /** The one to read first comes first. */
  readonly specs: readonly TopicSpec[];
}

export const topics: readonly Topic[] = [
  {
    name: "two-phase-commit",
    title: "Two-phase commit",
    aliases: [
      "2PC",
      "atomic commit",
      "distributed transaction",
      "XA",
      "presumed abort",
      "presumed commit",
      "parallel commits",
      "CockroachDB",
    ],
    specs: [
      {
        name: "two-phase-commit",
        quick: "3",
        description: "the textbook protocol: a coordinator collects votes, and all commit or all abort",
      },
      {
        name: "two-phase-commit-recovery",
        quick: "1-presumed-abort",
        description: "two-phase commit with logs, crashes, timeouts and resent messages",
      },
      {
        name: "two-phase-commit-replacement",
        quick: "presumed-commit",
        description: "two-phase commit after a store or the coordinator loses its disk",
      },
      { name: "transaction-commit", quick: "3", description: "the problem of atomic commit, without an algorithm" },
      {
        name: "implicit-commit",
        quick: "flawed",
        description: "CockroachDB's parallel commits roll back a committed transaction",
      },
    ],
  },
  {
    name: "three-phase-commit",
    title: "Three-phase commit",
    aliases: ["3PC", "non-blocking commit"],
    specs: [
      {
        name: "three-phase-commit",
        quick: "2",
        description: "atomic commit that a crashed coordinator cannot block, if crashes are detected reliably",
      },
      { name: "three-phase-commit-recovery", quick: "refined", description: "three-phase commit with sites that restart" },
    ],
  },
  {
    name: "paxos-commit",
    title: "Paxos Commit",
    aliases: ["fault-tolerant commit"],
    specs: [
      { name: "paxos-commit", quick: "2-3-1", description: "atomic commit whose votes are stored by a majority of acceptors" },
    ],
  },
  {
    name: "paxos",
    title: "Paxos",
    aliases: ["single-decree Paxos", "basic Paxos", "Synod", "FLP"],
    specs: [
      { name: "paxos", quick: "3-2-2", description: "acceptors agree on one value, although a minority may crash" },
      { name: "paxos-roles", quick: "two-acceptors", description: "Paxos with explicit proposers and learners" },
      { name: "paxos-progress", quick: "one-ballot", description: "Paxos chooses a value while a node is down" },
      { name: "voting", quick: "3-2-2", description: "the idea of Paxos: voting in numbered ballots, without messages" },
      { name: "consensus", quick: "3", description: "the problem of agreeing on one value, without an algorithm" },
    ],
  },
  {
    name: "multi-paxos",
    title: "Multi-Paxos",
    aliases: [],
    specs: [
      { name: "multi-paxos", quick: "steady", description: "a replicated log with one instance of Paxos for each slot" },
      { name: "multi-paxos-on-disk", quick: "refined", description: "Multi-Paxos with disks, restarts and snapshots" },
    ],
  },
  {
    name: "small-raft",
    title: "A small Raft",
    aliases: ["minimal Raft", "Raft as a system"],
    specs: [{ name: "small-raft", quick: "two", description: "a short Raft whose handlers are checked, and also run" }],
  },
  {
    name: "raft",
    title: "Raft",
    aliases: ["etcd", "state machine replication", "SMR", "joint consensus", "pre-vote", "read index"],
    specs: [
      { name: "raft", quick: "3-2-1-1", description: "a replicated log with an elected leader, message by message" },
      { name: "raft-disk", quick: "refined", description: "Raft with a disk that lags behind memory, as implementations have" },
      { name: "raft-progress", quick: "one-term", description: "Raft elects a leader and commits while a server is down" },
      { name: "raft-stable", quick: "2-2", description: "Raft's liveness once the network is stable" },
      { name: "replicated-log", quick: "two", description: "what a replicated log promises its clients, without an algorithm" },
      {
        name: "client-sessions",
        quick: "two-requests",
        description: "a request runs at most once, although old results and sessions are dropped",
      },
      { name: "raft-rejoin", quick: "two", description: "a server that has lost its disk joins Raft again under its old name" },
      {
        name: "single-server-change",
        quick: "flawed",
        description: "Raft's single-server membership change loses a committed entry",
      },
      {
        name: "partial-partition",
        quick: "flawed",
        description: "Raft without pre-vote has no stable leader in a partial partition",
      },
      {
        name: "early-reply",
        quick: "flawed",
        description: "a single member of etcd acknowledges a write before it is on disk",
      },
      { name: "append-race", quick: "flawed", description: "a late reply from the disk is taken for that of a newer write" },
    ],
  },
  {
    name: "zab",
    title: "Zab",
    aliases: ["ZooKeeper", "ZooKeeper atomic broadcast", "atomic broadcast", "total order broadcast"],
    specs: [
      { name: "zab", quick: "strict", description: "ZooKeeper's replicated log, which keeps each leader's order" },
      { name: "zab-on-disk", quick: "refined", description: "Zab with disks, restarts and snapshots" },
      { name: "zab-epoch", quick: "flawed", description: "ZooKeeper writes the epoch before the history, and loses a commit" },
    ],
  },
  {
    name: "cas-paxos",
    title: "CASPaxos",
    aliases: ["lightweight transactions", "LWT", "compare-and-set", "compare-and-swap"],
    specs: [
      { name: "cas-paxos", quick: "two-nodes", description: "a register with compare-and-set, without a leader or a log" },
      { name: "cas-paxos-open", quick: "two-nodes", description: "CASPaxos with any clients and any ballots" },
      { name: "cas-paxos-replacement", quick: "two-nodes", description: "CASPaxos after a node loses its disk" },
    ],
  },
  {
    name: "primary-backup",
    title: "Primary-backup replication",
    aliases: ["view server", "view service", "split brain"],
    specs: [
      { name: "primary-backup", quick: "crash", description: "a primary and a backup, whose roles a view server assigns" },
      { name: "primary-backup-on-disk", quick: "refined", description: "primary-backup replication with disks and restarts" },
    ],
  },
  {
    name: "leader-election",
    title: "Leader election",
    aliases: ["bully algorithm", "bully", "ring election", "Chang-Roberts"],
    specs: [
      {
        name: "leader-election",
        quick: "ring-descending",
        description: "the ring and bully algorithms elect the highest node, the bully only if timeouts are right",
      },
    ],
  },
  {
    name: "byzantine-broadcast",
    title: "Byzantine reliable broadcast",
    aliases: ["Bracha", "BFT", "Byzantine fault tolerance", "reliable broadcast"],
    specs: [
      {
        name: "byzantine-broadcast",
        quick: "4-1-lyingSender",
        description: "correct nodes deliver the same value, although some nodes lie",
      },
    ],
  },
  {
    name: "quorums",
    title: "Quorums",
    aliases: ["quorum", "ABD", "read repair", "write-back", "NWR", "leaderless replication"],
    specs: [
      { name: "quorum-register", quick: "one-reader", description: "a register that writes to W replicas and reads from R" },
      { name: "quorum-overlap", quick: "3-2-2", description: "why quorums overlap exactly if W + R > N" },
      { name: "quorum-cas", quick: "refined", description: "a quorum register with compare-and-set" },
      { name: "quorum-replacement", quick: "3-2-2", description: "a quorum register after a replica loses its disk" },
    ],
  },
  {
    name: "leader-follower",
    title: "Leader-follower replication",
    aliases: [
      "single-leader replication",
      "master-slave",
      "synchronous replication",
      "asynchronous replication",
      "semi-synchronous replication",
      "failover",
      "Kafka",
      "high-water mark",
      "KIP-101",
      "KIP-279",
    ],
    specs: [
      {
        name: "leader-follower",
        quick: "synchronous",
        description: "followers copy the log of a leader, synchronously or not",
      },
      {
        name: "leader-follower-epochs",
        quick: "refined",
        description: "leader-follower replication in which replaced leaders keep running",
      },
      {
        name: "mode-change",
        quick: "three-epochs",
        description: "the replicas restart, and a write then needs another number of copies",
      },
      {
        name: "kafka-truncation",
        quick: "flawed",
        description: "Kafka truncates by its high watermark, or as in KIP-101, and loses a message",
      },
    ],
  },
  {
    name: "sloppy-quorum",
    title: "Sloppy quorums and hinted handoff",
    aliases: ["Dynamo"],
    specs: [
      { name: "sloppy-quorum", quick: "one-write", description: "other nodes accept writes for replicas that are down" },
      { name: "hinted-handoff", quick: "sloppy-replies", description: "sloppy quorums with concurrent reads and writes" },
    ],
  },
  {
    name: "consistency-levels",
    title: "Consistency levels",
    aliases: [
      "tunable consistency",
      "Cassandra",
      "MongoDB",
      "read concern",
      "write concern",
      "read your writes",
      "monotonic reads",
      "session guarantees",
    ],
    specs: [
      {
        name: "consistency-levels",
        quick: "all-quorum-repair",
        description: "what ONE, QUORUM, LOCAL_QUORUM and ALL guarantee",
      },
      {
        name: "read-concerns",
        quick: "majority-linearizable",
        description: "what local, majority and linearizable reads guarantee",
      },
    ],
  },
  {
    name: "multi-leader",
    title: "Multi-leader replication",
    aliases: [
      "multi-master",
      "version vectors",
      "last writer wins",
      "LWW",
      "siblings",
      "conflict resolution",
      "dotted version vectors",
    ],
    specs: [
      {
        name: "multi-leader",
        quick: "version-vectors",
        description: "every replica accepts writes, and conflicts are resolved later",
      },
      { name: "multi-leader-async", quick: "siblings", description: "multi-leader replication with late messages" },
    ],
  },
  {
    name: "crdts",
    title: "CRDTs",
    aliases: [
      "CRDT",
      "conflict-free replicated data types",
      "G-counter",
      "PN-counter",
      "LWW-register",
      "OR-set",
      "RGA",
      "strong eventual consistency",
    ],
    specs: [
      { name: "crdt-counter", quick: "g-counter", description: "counters whose replicas converge" },
      { name: "crdt-register", quick: "two-replicas", description: "a register in which the last writer wins" },
      { name: "crdt-set", quick: "two-replicas", description: "a set in which an addition wins over a concurrent removal" },
      { name: "crdt-sequence", quick: "three-replicas", description: "a text that several users edit" },
      { name: "crdt-operations", quick: "set", description: "CRDTs that send operations in place of states" },
    ],
  },
  {
    name: "operational-transform",
    title: "Operational transformation",
    aliases: ["OT", "collaborative editing", "Jupiter", "TP1", "TP2"],
    specs: [
      {
        name: "operational-transform",
        quick: "two-sites",
        description: "sites adjust concurrent edits of a text to each other",
      },
      {
        name: "operational-transform-server",
        quick: "two-sites",
        description: "operational transformation with a server that orders the edits",
      },
    ],
  },
  {
    name: "cap",
    title: "The CAP theorem",
    aliases: ["CAP", "Brewer's theorem", "linearizability"],
    specs: [
      {
        name: "cap",
        quick: "leader-only",
        description: "in a partition, a register is linearizable or available, but not both",
      },
      {
        name: "linearizable-register",
        quick: "two",
        description: "what a linearizable register promises its clients, without an algorithm",
      },
    ],
  },
  {
    name: "range-partitioning",
    title: "Range partitioning",
    aliases: ["sharding", "range sharding", "Bigtable", "tablets"],
    specs: [
      { name: "range-partitioning", quick: "2-2-2", description: "ranges of keys split, merge and move while requests run" },
    ],
  },
  {
    name: "hash-partitioning",
    title: "Hash partitioning",
    aliases: ["sharding", "hash sharding", "hash slots", "Redis Cluster", "LH*"],
    specs: [
      { name: "hash-partitioning", quick: "2-2-2", description: "hash slots move key by key while requests run" },
      { name: "slot-migration", quick: "two-keys", description: "hash slots that move by messages, which may be lost or late" },
      { name: "linear-hashing", quick: "four-buckets", description: "hash buckets split and merge without a directory" },
    ],
  },
  {
    name: "consistent-hashing",
    title: "Consistent hashing",
    aliases: ["hash ring", "virtual nodes", "vnodes"],
    specs: [
      {
        name: "consistent-hashing",
        quick: "six-keys-fail",
        description: "keys and nodes on a ring, so that a change moves few keys",
      },
    ],
  },
  {
    name: "fragmentation",
    title: "Fragmentation",
    aliases: ["horizontal fragmentation", "vertical fragmentation", "vertical partitioning"],
    specs: [
      {
        name: "fragmentation",
        quick: "moved-fragment",
        description: "a table is divided by rows or columns, and the fragments move",
      },
    ],
  },
  {
    name: "distributed-query",
    title: "Distributed queries",
    aliases: ["distributed join", "semi-join", "Bloom join", "broadcast join", "collocated join", "push-down"],
    specs: [
      { name: "distributed-query", quick: "push-down", description: "a join of tables whose rows are at several sites" },
      { name: "fragmented-query", quick: "select", description: "a query over horizontal and vertical fragments" },
    ],
  },
  {
    name: "two-phase-locking",
    title: "Two-phase locking",
    aliases: ["2PL", "strict 2PL", "serializability", "predicate locks", "phantom read"],
    specs: [
      {
        name: "two-phase-locking",
        quick: "three",
        description: "transactions are serializable if they hold their locks until they end",
      },
      { name: "distributed-locking", quick: "2", description: "two-phase locking at several sites, with atomic commit" },
    ],
  },
  {
    name: "deadlock-detection",
    title: "Deadlock detection",
    aliases: ["wait-for graph", "edge chasing", "Chandy-Misra-Haas", "phantom deadlock"],
    specs: [{ name: "deadlock-detection", quick: "probes", description: "finds cycles of waiting transactions across sites" }],
  },
  {
    name: "snapshot-isolation",
    title: "Snapshot isolation",
    aliases: [
      "MVCC",
      "multi-version concurrency control",
      "SI",
      "write skew",
      "lost update",
      "first committer wins",
      "PSI",
      "long fork",
    ],
    specs: [
      {
        name: "snapshot-isolation",
        quick: "replicas",
        description: "transactions read a snapshot, and the first committer wins",
      },
      {
        name: "parallel-snapshot-isolation",
        quick: "causal",
        description: "snapshot isolation across distant sites that replicate asynchronously",
      },
      { name: "isolation-levels", quick: "strict-serializable", description: "which anomalies each isolation level allows" },
    ],
  },
  {
    name: "timestamp-ordering",
    title: "Timestamp ordering",
    aliases: ["Thomas write rule"],
    specs: [
      {
        name: "timestamp-ordering",
        quick: "two",
        description: "transactions run in the order of their timestamps, without locks",
      },
    ],
  },
  {
    name: "commit-wait",
    title: "Commit wait",
    aliases: ["TrueTime", "Spanner", "external consistency"],
    specs: [{ name: "commit-wait", quick: "2", description: "timestamps follow real time, although clocks disagree" }],
  },
  {
    name: "lock-service",
    title: "Leases and fencing tokens",
    aliases: ["distributed lock", "lease", "fencing", "fencing token", "Chubby"],
    specs: [
      { name: "lock-service", quick: "3", description: "a lock that expires, with tokens that stop a former holder" },
      { name: "timed-lease", quick: "fenced", description: "that lock with a real clock, for any number of leases" },
      { name: "redlock", quick: "flawed", description: "Redlock lets a paused client write after its lock has expired" },
    ],
  },
  {
    name: "write-ahead-log",
    title: "Write-ahead logging",
    aliases: ["WAL", "ARIES", "redo log", "undo log", "journaling", "crash recovery"],
    specs: [
      { name: "write-ahead-log", quick: "2-1-tears", description: "a log makes several writes to a disk atomic and durable" },
    ],
  },
  {
    name: "shadow-copy",
    title: "Shadow copies",
    aliases: ["atomic rename", "atomic file replacement", "fsync"],
    specs: [{ name: "shadow-copy", quick: "2", description: "a file is replaced atomically by a sync and a rename" }],
  },
  {
    name: "raid",
    title: "RAID",
    aliases: ["mirroring", "parity", "write hole", "RAID 1", "RAID 4", "RAID 5"],
    specs: [{ name: "raid", quick: "mirrored", description: "mirrors or parity survive the loss of any one disk" }],
  },
  {
    name: "links",
    title: "Reliable links",
    aliases: ["fair-loss link", "stubborn link", "perfect link", "exactly-once delivery", "retransmission"],
    specs: [{ name: "links", quick: "perfect-2", description: "resending and deduplicating make a lossy network reliable" }],
  },
  {
    name: "gossip",
    title: "Gossip",
    aliases: ["epidemic protocol", "anti-entropy", "rumor mongering", "rumour mongering", "SWIM", "membership"],
    specs: [
      { name: "gossip", quick: "push-pull", description: "updates spread between random pairs of nodes" },
      {
        name: "gossip-membership",
        quick: "2-2",
        description: "members notice a crash, and refute false suspicions, in a variant of SWIM",
      },
    ],
  },
  {
    name: "failure-detector",
    title: "Failure detectors",
    aliases: ["heartbeat", "heartbeats", "eventually perfect failure detector"],
    specs: [
      {
        name: "failure-detector",
        quick: "eventually-perfect-2-late",
        description: "heartbeats and timeouts tell which process has crashed",
      },
    ],
  },
  {
    name: "logical-clocks",
    title: "Logical clocks",
    aliases: ["Lamport clock", "Lamport timestamps", "vector clock", "hybrid logical clock", "HLC", "happened-before"],
    specs: [
      {
        name: "logical-clocks",
        quick: "vector",
        description: "Lamport, vector and hybrid clocks order events by cause and effect",
      },
      {
        name: "consistent-cut",
        quick: "two-terms",
        description: "a backup of two replicated logs holds no effect without its cause",
      },
    ],
  },
  {
    name: "lamport-mutex",
    title: "Lamport's mutual exclusion",
    aliases: ["distributed mutex", "mutual exclusion"],
    specs: [
      {
        name: "lamport-mutex",
        quick: "live",
        description: "a lock that is granted in the order of timestamps, without a coordinator",
      },
    ],
  },
  {
    name: "outbox",
    title: "Transactional outbox",
    aliases: ["dual write"],
    specs: [
      { name: "outbox", quick: "fixed", description: "a saved order's event is never lost, and is applied at most once" },
    ],
  },
  {
    name: "idempotency-keys",
    title: "Idempotency keys",
    aliases: ["idempotency", "deduplication", "webhook"],
    specs: [{ name: "idempotency-keys", quick: "fixed", description: "a request that is retried takes effect at most once" }],
  },
  {
    name: "cache-aside",
    title: "Cache-aside",
    aliases: ["cache invalidation", "look-aside cache", "memcache"],
    specs: [{ name: "cache-aside", quick: "fixed", description: "readers fill a cache, and a writer invalidates it" }],
  },
  {
    name: "job-queue",
    title: "Job queues",
    aliases: ["work queue", "task queue", "visibility timeout"],
    specs: [
      { name: "job-queue", quick: "fixed", description: "a job is committed at most once, although workers pause" },
      { name: "timed-job", quick: "pausing", description: "one such job with a real clock, for all time" },
    ],
  },
  {
    name: "resumable-stream",
    title: "Resumable streams",
    aliases: ["WebSocket", "reconnect", "Last-Event-ID", "session resumption", "chat"],
    specs: [
      {
        name: "resumable-stream",
        quick: "one-client",
        description: "messages arrive once and in order, although connections break",
      },
    ],
  },
  {
    name: "saga",
    title: "Sagas",
    aliases: ["compensation", "compensating transaction"],
    specs: [{ name: "saga", quick: "fixed", description: "a series of calls is completed, or undone" }],
  },
  {
    name: "optimistic-concurrency",
    title: "Optimistic concurrency",
    aliases: ["OCC", "optimistic locking", "version column", "DynamoDB"],
    specs: [
      { name: "optimistic-concurrency", quick: "fixed", description: "a save succeeds only if the version has not changed" },
      { name: "dns-race", quick: "flawed", description: "DynamoDB's DNS automation activates an old plan, and deletes it" },
    ],
  },
  {
    name: "schema-migration",
    title: "Schema migrations",
    aliases: ["expand and contract", "zero-downtime migration"],
    specs: [
      { name: "schema-migration", quick: "fixed", description: "a column is replaced while servers of two releases run" },
    ],
  },
];

/** Ignores letter case, spaces and punctuation, so that `write-skew` is "Write skew". */
const normalize = (name: string): string => name.toLowerCase().replace(/[^a-z0-9]/g, "");

/** Finds the topics that have a name, title or alias. Several may share an alias, such as "sharding". */
export const findTopics = (text: string): Topic[] =>
  topics.filter(({ name, title, aliases, specs }) =>
    [name, title, ...aliases, ...specs.map((spec) => spec.name)].map(normalize).includes(normalize(text)),
  );

/** Returns a spec's entry in its topic, or undefined if the catalogue has no such spec. */
export const findTopicSpec = (name: string): TopicSpec | undefined =>
  topics.flatMap(({ specs }) => specs).find((spec) => spec.name === name);

/** Returns a spec's name as the catalogue spells it: `raft-disk` for `RaftDisk`. */
export const findSpecName = (text: string): string | undefined =>
  topics.flatMap(({ specs }) => specs).find(({ name }) => normalize(name) === normalize(text))?.name;
