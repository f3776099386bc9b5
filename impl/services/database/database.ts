/**
 * A transactional key-value store over several shards.
 *
 * - Every node runs a Raft group for each shard, and one for the directory (`directory.ts`), which says where each range of keys is.
 *   All that counts is in their logs. Any minority of the nodes can be lost.
 * - The client runs the transaction (`client/`). It reads, keeps its writes back, and commits them by two-phase commit. The first
 *   shard that it locks something in is its home. The decision is an entry of the home's log, so there is no coordinator to wait for:
 *   whoever finds a lock of a transaction asks its home, and finishes it if its client is gone.
 * - `serializable`: reads lock what they read, writes are locked at the commit, and all locks are held to the end. The graph of who
 *   waits for whom shows deadlocks. The youngest transaction of one is aborted, and tried again.
 * - `snapshot`: reads do not lock. A transaction sees what was committed when it began, and commits if nobody has written the same
 *   keys since. The directory numbers the commits.
 *
 * The simplest design that is right: nodes know nothing of transactions that only a state machine cannot know, and no clock decides
 * anything but how long a client waits before it believes another to be gone.
 *
 * Source: Gray and Lamport, "Consensus on Transaction Commit", ACM TODS 31(1), 2006, for decisions in a replicated log; Peng and Dabek,
 *         "Large-scale Incremental Processing Using Distributed Transactions and Notifications", OSDI 2010, for clients that finish
 *         the transactions of others.
 * Spec:   those of its parts, named in each file.
 */
import { z } from "zod";
import type { RaftState } from "../../consensus/raft/raft.ts";
import { raft, wordsOf } from "../../consensus/raft/raft.ts";
import { interval } from "../../kit/fields.ts";
import { combineGroups } from "../../kit/groups.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";
import { directory } from "./directory.ts";
import { shard } from "./shard.ts";

interface Machines {
  readonly directory: AnyStateMachine;
  readonly shard: AnyStateMachine;
}

const config = {
  isolation: z
    .enum(["serializable", "snapshot"])
    .default("serializable")
    .describe(
      "what transactions may see of each other; decided when the database is first started",
    ),
  shards: z
    .int()
    .min(1)
    .max(26)
    .default(3)
    .describe("number of shards; the same for every node, and for ever"),
  ...wordsOf(shard).config,
  // Longer than where a node has one group only.
  election: interval(600, 1_200).describe(
    "milliseconds without a leader after which a node stands for election",
  ),
  heartbeat: interval(150, 150).describe("milliseconds between a leader's messages"),
};

/** The database made of these state machines: tests give it others. */
export const createDatabaseProtocol = (machines: Machines) =>
  combineGroups<keyof Machines, typeof config, RaftState>({
    ...{ name: "database", version: 1, config },
    kinds: { directory: raft(machines.directory), shard: raft(machines.shard) },
    count: ({ shards }) => ({ directory: 1, shard: shards }),
    asks: ({ isolation, shards }) => [
      {
        type: "directory",
        of: 0,
        command: { type: "found", isolation, shards } as { type: string },
      },
    ],
  });

export const database = createDatabaseProtocol({ directory, shard });
