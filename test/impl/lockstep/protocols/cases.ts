// Every protocol that has a conformance plan, with the bugs that its plan must detect.

import { byzantineBroadcastCase } from "./byzantine-broadcast.ts";
import { casPaxosCase } from "./cas-paxos.ts";
import { databaseCase } from "./database.ts";
import { deadlockDetectionCase } from "./deadlock-detection.ts";
import { gossipCase } from "./gossip.ts";
import { hashPartitioningCase } from "./hash-partitioning.ts";
import { lamportMutexCase } from "./lamport-mutex.ts";
import { leaderFollowerCase } from "./leader-follower.ts";
import { lockServiceCase } from "./lock-service.ts";
import { multiLeaderCase } from "./multi-leader.ts";
import { multiPaxosCase } from "./multi-paxos.ts";
import { paxosCase } from "./paxos.ts";
import { paxosCommitCase } from "./paxos-commit.ts";
import { primaryBackupCase } from "./primary-backup.ts";
import { quorumStoreCase } from "./quorum-store.ts";
import { raftCase } from "./raft.ts";
import { sloppyQuorumCase } from "./sloppy-quorum.ts";
import { threePhaseCommitCase } from "./three-phase-commit.ts";
import { twoPhaseCommitCase } from "./two-phase-commit.ts";
import { zabCase } from "./zab.ts";

export const lockstepCases = [
  byzantineBroadcastCase,
  casPaxosCase,
  deadlockDetectionCase,
  gossipCase,
  databaseCase,
  hashPartitioningCase,
  lamportMutexCase,
  leaderFollowerCase,
  lockServiceCase,
  multiLeaderCase,
  multiPaxosCase,
  paxosCase,
  paxosCommitCase,
  primaryBackupCase,
  quorumStoreCase,
  raftCase,
  sloppyQuorumCase,
  threePhaseCommitCase,
  twoPhaseCommitCase,
  zabCase,
].map((lockstepCase) => [lockstepCase.plan.name, lockstepCase] as const);
