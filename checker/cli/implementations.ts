// Maps each protocol of the catalogue to its implementation (a command or a module), for `quorate
// list`.
import { kitProtocols } from "../../impl/cli/kit-protocols.ts";

/**
 * The implementations that are not in `kitProtocols`, which is read directly. A protocol without an
 * implementation has no row.
 */
const OTHER_IMPLEMENTATIONS: Readonly<Record<string, readonly string[]>> = {
  "two-phase-commit": ["quorate run two-phase-commit"],
  "two-phase-commit-replacement": ["quorate run two-phase-commit"],
  "two-phase-commit-recovery": ["quorate run two-phase-commit"],
  "three-phase-commit-recovery": ["quorate run three-phase-commit"],
  paxos: ["quorate run multi-paxos"],
  "paxos-roles": ["quorate run multi-paxos"],
  "paxos-progress": ["quorate run multi-paxos"],
  "raft-progress": ["quorate run raft"],
  "raft-stable": ["quorate run raft"],
  "raft-disk": ["quorate run raft"],
  "raft-rejoin": ["quorate run raft"],
  "client-sessions": ["quorate run raft"],
  "mode-change": ["quorate run leader-follower"],
  "consistent-cut": ["quorate run database"],
  "multi-paxos-on-disk": ["quorate run multi-paxos"],
  "zab-on-disk": ["quorate run zab"],
  "primary-backup-on-disk": ["quorate run primary-backup"],
  "quorum-register": ["quorate run quorum-store"],
  "quorum-cas": ["quorate run quorum-store"],
  "quorum-replacement": ["quorate run quorum-store"],
  "cas-paxos-open": ["quorate run cas-paxos"],
  "cas-paxos-replacement": ["quorate run cas-paxos"],
  "multi-leader-async": ["quorate run multi-leader"],
  "slot-migration": ["quorate run hash-partitioning"],
  "crdt-counter": ["quorate/crdt"],
  "crdt-register": ["quorate/crdt"],
  "crdt-set": ["quorate/crdt"],
  "crdt-sequence": ["quorate/crdt"],
  "crdt-operations": ["quorate/crdt"],
  "operational-transform": ["quorate/crdt"],
  "operational-transform-server": ["quorate/crdt"],
  "range-partitioning": ["quorate/partitioning"],
  fragmentation: ["quorate query"],
  "distributed-query": ["quorate query"],
  "fragmented-query": ["quorate query"],
  "consistent-hashing": ["quorate/partitioning"],
  "two-phase-locking": ["quorate/transactions"],
  "deadlock-detection": ["quorate/transactions"],
  "snapshot-isolation": ["quorate/transactions"],
  "timestamp-ordering": ["quorate/transactions"],
  "commit-wait": ["quorate/clocks"],
  "write-ahead-log": ["quorate/runtime", "quorate/storage"],
  raid: ["quorate/storage"],
  "shadow-copy": ["quorate/storage"],
  links: ["quorate/runtime"],
  "logical-clocks": ["quorate/clocks"],
};

/** Lists the commands and modules that implement a protocol. Empty if it only has a spec. */
export const listImplementations = (protocol: string): readonly string[] => [
  ...Object.entries(kitProtocols)
    .filter(([name, { of = [name] }]) => of.includes(protocol))
    .map(([name]) => `quorate run ${name}`),
  ...(OTHER_IMPLEMENTATIONS[protocol] ?? []),
];

/** Every protocol that has an implementation. */
export const IMPLEMENTED_PROTOCOLS: readonly string[] = [
  ...new Set([
    ...Object.entries(kitProtocols).flatMap(([name, { of = [name] }]) => of),
    ...Object.keys(OTHER_IMPLEMENTATIONS),
  ]),
];
