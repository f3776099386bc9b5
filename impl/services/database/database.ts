/**
 * A transactional key-value store over several shards.
 *
 * - Every node runs a Raft group for each shard (`shard.ts`), and one for the directory
 *   (`directory.ts`), which maps key ranges to shards. All durable state is in their logs, so any
 *   minority of the nodes can be lost.
 * - The client runs each transaction (`client/`). It buffers the writes and commits them by
 *   two-phase commit. The first shard at which it takes a lock is its home. The decision is an
 *   entry in the home's log, so there is no coordinator to wait for: a client that meets a lock
 *   asks the holder's home, and finishes the transaction if its client is gone.
 * - With `serializable`, reads take locks, writes are locked at commit time, and all locks are held
 *   to the end. Nodes wake the transactions that wait (`waiters.ts`), and tell the youngest one in
 *   a deadlock to abort. A retry first locks the keys that the last attempt wanted to write.
 * - With `snapshot`, reads take no locks. A transaction sees what was committed when it began, and
 *   commits if nobody has written the same keys since. The directory numbers the commits.
 * - Commands record what their client had seen of each log (`dependencies.ts`), so that one node's
 *   folder gives a consistent backup (`consistent-cut.ts`).
 *
 * The design favours simplicity. Only the replicated state machines decide outcomes, and clocks
 * decide only how long a client waits before it presumes that another is gone. `embedded.ts` is the
 * API for programs.
 *
 * Source: Gray and Lamport, "Consensus on Transaction Commit", ACM TODS 31(1), 2006, for decisions
 *         in a replicated log; Peng and Dabek, "Large-scale Incremental Processing Using
 *         Distributed Transactions and Notifications", OSDI 2010, for clients that finish the
 *         transactions of others.
 * Spec:   specs/commit/transaction-commit.ts for the commit. Each file names the spec of its part.
 */
import { z } from "zod";
import type { RaftState } from "../../consensus/raft/raft.ts";
import { raft } from "../../consensus/raft/raft.ts";
import { createRaftSchema } from "../../consensus/raft/schema.ts";
import { interval } from "../../kit/fields.ts";
import { combineGroups } from "../../kit/groups.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";
import { withConsistentBackups } from "./consistent-cut.ts";
import { withDependencies } from "./dependencies.ts";
import { directory } from "./directory.ts";
import { MAX_SHARDS } from "./schema.ts";
import { shard } from "./shard.ts";
import { withFixedShardCount } from "./shard-count.ts";
import { withWaiters } from "./waiters.ts";

interface Machines {
  readonly directory: AnyStateMachine;
  readonly shard: AnyStateMachine;
}

const config = {
  isolation: z
    .enum(["serializable", "snapshot"])
    .default("serializable")
    .describe("isolation level of transactions; fixed at the first start"),
  shards: z
    .int()
    .min(1)
    .max(MAX_SHARDS)
    .default(3)
    .describe("number of shards; the same for every node, and fixed at the first start"),
  ...createRaftSchema(shard).config,
  // These are longer than Raft's defaults, because each node runs several groups.
  election: interval(600, 1_200).describe(
    "milliseconds without a leader after which a node starts an election",
  ),
  heartbeat: interval(150, 150).describe("milliseconds between the leader's heartbeats"),
};

/** Builds the database's protocol from its state machines. Tests pass modified ones. */
export const createDatabaseProtocol = (machines: Machines) => {
  const groups = combineGroups<keyof Machines, typeof config, RaftState>({
    name: "database",
    version: 1,
    config,
    kinds: {
      directory: raft(withDependencies(machines.directory)),
      shard: raft(withDependencies(machines.shard)),
    },
    count: ({ shards }) => ({ directory: 1, shard: shards }),
    asks: ({ isolation, shards }) => [
      {
        type: "directory",
        of: 0,
        command: { type: "found", isolation, shards } as { type: string },
      },
    ],
  });
  return withWaiters(withConsistentBackups(withFixedShardCount(groups)));
};

/** The nodes of the database as a kit protocol. `startDatabase` runs it, and adds the client. */
export const database = createDatabaseProtocol({ directory, shard });
