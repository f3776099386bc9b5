// The protocols that replicate a state machine. Unlike clusters.ts, this file does not depend on the
// tier, so the long suite does not repeat the tests that import it.
import { multiPaxos } from "../../../../impl/consensus/multi-paxos/multi-paxos.ts";
import { primaryBackup } from "../../../../impl/consensus/primary-backup/primary-backup.ts";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { zab } from "../../../../impl/consensus/zab/zab.ts";
import { leaderFollower } from "../../../../impl/replication/leader-follower/leader-follower.ts";

// biome-ignore lint/suspicious/noExplicitAny: the tests run many machines on many protocols.
export type Untyped = any;

export const logs = { raft, multiPaxos, zab, primaryBackup, leaderFollower };
export type LogName = keyof typeof logs;
