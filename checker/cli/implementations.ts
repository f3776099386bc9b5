// What runs of each protocol of the catalogue: a command, or a module to import.
import { kitProtocols } from "./nodes/kit-protocols.ts";

/**
 * Implementations that `quorate run` does not know by the protocol's own name. The rows of kit-protocols.ts are added by themselves.
 * A protocol without an implementation has no row.
 */
const others: Readonly<Record<string, readonly string[]>> = {
  "two-phase-commit": ["quorate run two-phase-commit"],
  "two-phase-commit-replacement": ["quorate run two-phase-commit"],
  "two-phase-commit-recovery": ["quorate run two-phase-commit"],
  paxos: ["quorate run multi-paxos"],
  "paxos-roles": ["quorate run multi-paxos"],
  "raft-stable": ["quorate run raft"],
  "quorum-register": ["quorate run quorum-store"],
  "quorum-replacement": ["quorate run quorum-store"],
  "cas-paxos-replacement": ["quorate run cas-paxos"],
  "crdt-counter": ["quorate/crdt"],
  "crdt-register": ["quorate/crdt"],
  "crdt-set": ["quorate/crdt"],
  "crdt-sequence": ["quorate/crdt"],
  "crdt-operations": ["quorate/crdt"],
  "operational-transform": ["quorate/impl/replication/operational-transform"],
  "operational-transform-server": ["quorate/impl/replication/operational-transform"],
  "range-partitioning": ["quorate/impl/partitioning/range-table"],
  fragmentation: ["quorate query"],
  "distributed-query": ["quorate query"],
  "fragmented-query": ["quorate query"],
  "consistent-hashing": ["quorate/impl/partitioning/consistent-hashing"],
  "two-phase-locking": ["quorate/impl/transactions/lock-manager"],
  "deadlock-detection": ["quorate/impl/transactions/lock-manager"],
  "snapshot-isolation": ["quorate/impl/transactions/versioned-store"],
  "timestamp-ordering": ["quorate/impl/transactions/timestamp-ordering"],
  "commit-wait": ["quorate/impl/clocks/uncertain-clock"],
  "write-ahead-log": ["quorate/impl/runtime/wal/open-log"],
  raid: ["quorate/impl/storage/raid"],
  "shadow-copy": ["quorate/impl/storage/shadow-copy"],
  links: ["quorate/impl/runtime/tcp/transport"],
  "logical-clocks": [
    "quorate/impl/clocks/lamport-clock",
    "quorate/impl/clocks/vector-clock",
    "quorate/impl/clocks/hybrid-clock",
  ],
};

/** The commands and modules by which a protocol of the catalogue runs; none if it is only specified. */
export const implementationsOf = (protocol: string): readonly string[] => [
  ...Object.entries(kitProtocols)
    .filter(([name, { of = [name] }]) => of.includes(protocol))
    .map(([name]) => `quorate run ${name}`),
  ...(others[protocol] ?? []),
];

/** All protocols that these tables name. */
export const implemented: readonly string[] = [
  ...new Set([...Object.entries(kitProtocols).flatMap(([name, { of = [name] }]) => of), ...Object.keys(others)]),
];
