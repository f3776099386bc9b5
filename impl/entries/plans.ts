// `quorate/plans`: the conformance plan of each implementation. Each function takes a changed
// version of its protocol, and by default tests the one in the package.
export { createLamportMutexPlan } from "../clocks/lamport-mutex/conformance/lamport-mutex-plan.mapping.ts";
export { createPaxosCommitPlan } from "../commit/paxos-commit/conformance/paxos-commit-plan.mapping.ts";
export { createThreePhaseCommitPlan } from "../commit/three-phase-commit/conformance/three-phase-commit-plan.mapping.ts";
export { createTwoPhaseCommitPlan } from "../commit/two-phase-commit/conformance/two-phase-commit-plan.mapping.ts";
export { createByzantineBroadcastPlan } from "../consensus/byzantine-broadcast/conformance/byzantine-broadcast-plan.mapping.ts";
export { createCasPaxosPlan } from "../consensus/cas-paxos/conformance/cas-paxos-plan.mapping.ts";
export { createMultiPaxosPlan } from "../consensus/multi-paxos/conformance/multi-paxos-plan.mapping.ts";
export { createPaxosPlan } from "../consensus/paxos/conformance/paxos-plan.mapping.ts";
export { createPrimaryBackupPlan } from "../consensus/primary-backup/conformance/primary-backup-plan.mapping.ts";
export { createRaftPlan } from "../consensus/raft/conformance/raft-plan.mapping.ts";
export { createZabPlan } from "../consensus/zab/conformance/zab-plan.mapping.ts";
export { createGossipPlan } from "../dissemination/gossip/conformance/gossip-plan.mapping.ts";
export { createHashPartitioningPlan } from "../partitioning/hash-partitioning/conformance/hash-partitioning-plan.mapping.ts";
export { createLeaderFollowerPlan } from "../replication/leader-follower/conformance/leader-follower-plan.mapping.ts";
export { createMultiLeaderPlan } from "../replication/multi-leader/conformance/multi-leader-plan.mapping.ts";
export { createQuorumStorePlan } from "../replication/quorum-store/conformance/quorum-store-plan.mapping.ts";
export { createSloppyQuorumPlan } from "../replication/sloppy-quorum/conformance/sloppy-quorum-plan.mapping.ts";
export { createDatabasePlan } from "../services/database/conformance/database-plan.mapping.ts";
export { createDeadlockDetectionPlan } from "../transactions/deadlock-detection/conformance/deadlock-detection-plan.mapping.ts";
export { createLockServicePlan } from "../transactions/lock-service/conformance/lock-service-plan.mapping.ts";
