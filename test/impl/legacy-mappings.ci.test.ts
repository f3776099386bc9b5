// Programs written for earlier releases may still check today's protocols with the mappings in
// impl/legacy/. Each mapping must accept the protocol, and reject a seeded bug. A mapping
// translates an implementation's states and steps into those of its spec.
// legacy-mappings-large-rows.ci.test.ts has the mappings whose checks take longer.
//
// Each entry of a conformance table becomes a test:
// - `followed` compares all runs, or `walks` random ones, with the spec. `takes` lists the spec
//   actions that must occur. `allows` filters the steps.
// - `mutants` are seeded bugs, which the check named by `foundBy` must detect. `early` sends those
//   messages without waiting for the disk.
// A request is [node, command]. `timers` limits the timeouts in a run.
import { describe, expect, test } from "vitest";
import { conforms } from "../../checker/conform/conforms.ts";
import { conformance } from "../../checker/testing/protocol/conformance.ts";
import { lamportMutex } from "../../impl/clocks/lamport-mutex/lamport-mutex.ts";
import { byzantineBroadcast } from "../../impl/consensus/byzantine-broadcast/byzantine-broadcast.ts";
import { multiPaxos } from "../../impl/consensus/multi-paxos/multi-paxos.ts";
import type { MultiPaxosState } from "../../impl/consensus/multi-paxos/schema.ts";
import { advanceCommitIndex } from "../../impl/consensus/raft/replication.ts";
import type { RaftNode } from "../../impl/consensus/raft/state.ts";
import { resolveConfig } from "../../impl/kit/config.ts";
import { createPureCore } from "../../impl/kit/create-core.ts";
import { lastIndex } from "../../impl/kit/log/log.ts";
import { mutate, type Protocol } from "../../impl/kit/protocol.ts";
import type { Schema } from "../../impl/kit/schema.ts";
import { byzantineBroadcastMapping } from "../../impl/legacy/byzantine-broadcast.mapping.ts";
import { deadlockDetectionMapping } from "../../impl/legacy/deadlock-detection.mapping.ts";
import { hashPartitioningMapping } from "../../impl/legacy/hash-partitioning.mapping.ts";
import { lamportMutexMapping } from "../../impl/legacy/lamport-mutex.mapping.ts";
import { leaderFollowerMapping } from "../../impl/legacy/leader-follower.mapping.ts";
import { multiLeaderMapping } from "../../impl/legacy/multi-leader.mapping.ts";
import { multiPaxosMapping } from "../../impl/legacy/multi-paxos.mapping.ts";
import { raftMapping } from "../../impl/legacy/raft.mapping.ts";
import { sloppyQuorumMapping } from "../../impl/legacy/sloppy-quorum.mapping.ts";
import { hashRing } from "../../impl/partitioning/consistent-hashing/consistent-hashing.ts";
import { hashPartitioning } from "../../impl/partitioning/hash-partitioning/hash-partitioning.ts";
import { leaderFollower } from "../../impl/replication/leader-follower/leader-follower.ts";
import { multiLeader } from "../../impl/replication/multi-leader/multi-leader.ts";
import { sloppyQuorum } from "../../impl/replication/sloppy-quorum/sloppy-quorum.ts";
import { createSystem } from "../../impl/runtime/system/system.ts";
import { keyValue } from "../../impl/storage/key-value/key-value.ts";
import { deadlockDetection } from "../../impl/transactions/deadlock-detection/deadlock-detection.ts";
import { lamportMutex as lamportMutexSpec } from "../../specs/clocks/lamport-mutex/lamport-mutex.ts";
import { byzantineBroadcast as byzantineBroadcastSpec } from "../../specs/consensus/byzantine-broadcast/byzantine-broadcast.ts";
import { multiPaxos as multiPaxosSpec } from "../../specs/consensus/multi-paxos/multi-paxos.ts";
import { raft as raftSpec } from "../../specs/consensus/raft/variants/raft-variants.ts";
import { instance } from "../../specs/language/index.ts";
import { hashPartitioning as hashPartitioningSpec } from "../../specs/partitioning/hash-partitioning/hash-partitioning.ts";
import { leaderFollower as leaderFollowerSpec } from "../../specs/replication/leader-follower/high-water-mark.ts";
import { multiLeader as multiLeaderSpec } from "../../specs/replication/multi-leader/multi-leader.ts";
import { sloppyQuorum as sloppyQuorumSpec } from "../../specs/replication/sloppy-quorum/sloppy-quorum.ts";
import { deadlockDetection as deadlockDetectionSpec } from "../../specs/transactions/deadlock-detection/deadlock-detection.ts";
import { correctRaft as raft } from "./consensus/raft/raft.mutants.ts";

const put = (value: string) => ({ type: "put", key: "k", value }) as const;

const PAIR = ["a", "b"];

/** Two nodes, one election and one write. */
const createPair = <S>(protocol: Protocol<Schema, S>) =>
  createSystem({
    core: createPureCore(protocol),
    nodes: Object.fromEntries(PAIR.map((node) => [node, resolveConfig(protocol, { nodes: PAIR })])),
    timers: 1,
    requests: [{ session: "one", seq: 1, to: "a", command: put("x") }],
  });

describe("raftMapping", () => {
  const sizes = { servers: 2, terms: 1, entries: 3, values: 2, inFlight: 0 };
  const target = instance(raftSpec, { ...sizes, coarse: true, crashes: true });
  const check = (protocol: typeof raft) =>
    conforms(target, createPair(protocol), raftMapping(PAIR, ["one"])(target));

  test("accepts one election and one write", async () => {
    const { verdict, divergence } = await check(raft);
    expect(divergence).toBeUndefined();
    expect(verdict).toBe("conforms");
  });

  test("rejects a leader that commits what nobody else has", async () => {
    const Ask: typeof raft.receive.Ask = (node, message, from) => {
      raft.receive.Ask(node, message, from);
      const leader = node as unknown as RaftNode;
      if (leader.state.role === "leader")
        advanceCommitIndex(leader, keyValue, lastIndex(leader.state.log));
    };
    expect((await check(mutate(raft, { receive: { Ask } }))).verdict).toBe("diverges");
  });
});

describe("multiPaxosMapping", () => {
  const store = multiPaxos(keyValue) as unknown as Protocol<Schema, MultiPaxosState>;
  const sizes = { acceptors: 2, replicas: 2, commands: 1, slots: 1, ballots: 2 };
  const target = instance(multiPaxosSpec, sizes);
  const check = (protocol: typeof store) =>
    conforms(target, createPair(protocol), multiPaxosMapping(store, PAIR, ["one"])(target));

  test("accepts one election and one write", async () => {
    const { verdict, divergence } = await check(store);
    expect(divergence).toBeUndefined();
    expect(verdict).toBe("conforms");
  });

  test("rejects a vote that is sent before it is on disk", async () => {
    expect((await check(mutate(store, { early: ["Accepted"] }))).verdict).toBe("diverges");
  });
});

describe("leaderFollowerMapping", () => {
  conformance({
    protocol: leaderFollower(keyValue),
    spec: leaderFollowerSpec,
    mapping: (target, { nodes }) => leaderFollowerMapping(target, nodes),
    followed: {
      "two synchronous writes": {
        constants: { mode: "synchronous", replicas: 3, writes: 2, epochs: 1, down: 0 },
        nodes: 3,
        config: { mode: "sync" },
        clients: [[["a", put("v")]], [["b", put("v")]]],
        timers: 3,
        losses: 1,
        duplicates: 1,
        walks: 8,
        allows: ({ action, args }) => action !== "timer" || !args.timer.includes("claim"),
        takes: ["leaderAppends", "followerCopies", "leaderAcknowledges"],
      },
    },
    mutants: {
      "an entry is acknowledged before it is on disk": {
        mistake: { early: ["Stored"] },
        foundBy: "followed",
      },
    },
  });
});

describe("sloppyQuorumMapping", () => {
  // The mapping needs a key whose replicas are the first nodes.
  const key = [..."klmnopqrstuvwxyz"].find(
    (candidate) => !hashRing(["a", "b", "c"]).replicasOf(candidate, 2).includes("c"),
  ) as string;
  conformance({
    protocol: sloppyQuorum,
    spec: sloppyQuorumSpec,
    mapping: (target, { nodes }) => sloppyQuorumMapping(target, nodes),
    followed: {
      "a node stands in for one of two replicas": {
        constants: { replicas: 2, fallbacks: 1, write: 2, writes: 1 },
        nodes: 3,
        config: { copies: 2 },
        clients: [[["a", { type: "put", key, value: "v", level: "quorum" }]]],
        timers: 2,
        crashes: 1,
        takes: ["replicaStores", "fallbackStores", "fallbackHandsOff", "clientIsAcknowledged"],
      },
    },
    mutants: {
      "a copy is acknowledged before it is on disk": {
        mistake: { early: ["Stored"] },
        foundBy: "followed",
      },
    },
  });
});

describe("multiLeaderMapping", () => {
  const putAt = (now: number) => ({ ...put(`v${now}`), now });
  conformance({
    protocol: multiLeader,
    spec: multiLeaderSpec,
    mapping: (target, { nodes }) => multiLeaderMapping(target, nodes),
    followed: {
      "two writes": {
        constants: { rule: "version vectors", replicas: 2, writes: 2 },
        nodes: 2,
        clients: [
          [
            ["a", putAt(1)],
            ["b", putAt(2)],
          ],
        ],
        takes: ["clientWrites", "replicaSends"],
      },
    },
    mutants: {
      "received versions replace the local ones": {
        mistake: { receive: { Held: (node, message) => node.append(message) } },
        foundBy: "followed",
      },
    },
  });
});

describe("hashPartitioningMapping", () => {
  // This key hashes to slot 0.
  const key = "k582";
  conformance({
    protocol: hashPartitioning,
    spec: hashPartitioningSpec,
    mapping: (target, { nodes }) => hashPartitioningMapping([key])(target, nodes),
    followed: {
      "a slot moves with one key": {
        constants: { nodes: 2, keys: 1, moves: 1 },
        nodes: 2,
        clients: [
          [
            ["a", { type: "put", key, sort: "", value: "v" }],
            ["a", { type: "move", slot: 0, to: "b" }],
          ],
        ],
        takes: ["write", "beginImport", "beginExport", "moveKey", "endImport", "endExport"],
      },
    },
    mutants: {
      "a key is confirmed before it is on disk": {
        mistake: { early: ["Imported"] },
        foundBy: "followed",
      },
    },
  });
});

describe("lamportMutexMapping", () => {
  const acquire = { type: "acquire", owner: "x" } as const;
  const release = { type: "release", owner: "x" } as const;
  conformance({
    protocol: lamportMutex,
    config: { patience: [300, 300] },
    spec: lamportMutexSpec,
    mapping: (target, { nodes }) => lamportMutexMapping(target, nodes),
    followed: {
      "two nodes ask, and one leaves": {
        constants: { processes: 2, maxClock: 8 },
        nodes: 2,
        clients: [
          [
            ["a", acquire],
            ["a", release],
          ],
          [["b", acquire]],
        ],
        takes: ["ask", "acknowledge", "receiveAcknowledgement", "enter", "leave", "forget"],
      },
    },
    mutants: {
      "a node forgets the requests of others": {
        mistake: {
          apply: {
            Received: (state, record) => {
              lamportMutex.apply.Received(state, record);
              state.process.peers[record.from].request = 0;
            },
          },
        },
        foundBy: "followed",
      },
    },
  });
});

describe.each(["probes", "central"] as const)("deadlockDetectionMapping with %s", (detection) => {
  const lock = (transaction: string, key: string) =>
    ({ type: "lock", transaction, key, mode: "exclusive" }) as const;
  const release = (transaction: string) => ({ type: "release", transaction }) as const;
  conformance({
    protocol: deadlockDetection,
    spec: deadlockDetectionSpec,
    mapping: (target, { nodes }) => deadlockDetectionMapping(detection)(target, nodes),
    followed: {
      [`two transactions lock crosswise, ${detection}`]: {
        constants: { programs: ["w(x) w(y)", "w(y) w(x)"], sites: ["x", "y"], detection },
        nodes: 2,
        config: { detection },
        clients: [
          [
            ["a", lock("t1", "x")],
            ["b", lock("t1", "y")],
            ["a", release("t1")],
            ["b", release("t1")],
          ],
          [
            ["b", lock("t2", "y")],
            ["a", lock("t2", "x")],
            ["a", release("t2")],
            ["b", release("t2")],
          ],
        ],
        timers: 2,
        // Disable lock timeouts, because these scripted clients would continue without their lock.
        allows: ({ action, args }) => action !== "timer" || !args.timer.includes("patience"),
        takes: ["lock", "commit", detection === "probes" ? "abortSelf" : "abortVictim"],
      },
    },
    mutants: {
      "whoever waits is a victim": {
        mistake: {
          expire: { search: (node) => node.send(node.self, { type: "Victim", transaction: "t2" }) },
        },
        foundBy: "followed",
      },
    },
  });
});

describe("byzantineBroadcastMapping", () => {
  const withLiar = mutate(byzantineBroadcast, {
    start: (node) => {
      if (node.self !== "d") return byzantineBroadcast.start?.(node);
      // Which of the two values a node believes is up to the network.
      for (const value of ["0", "1"]) {
        node.sendAll(["a", "b", "c"], { type: "Send", name: "n", value });
        for (const type of ["Echo", "Ready"] as const)
          node.sendAll(["a", "b", "c"], { type, sender: "d", name: "n", value });
      }
    },
  });

  conformance({
    protocol: withLiar,
    spec: byzantineBroadcastSpec,
    mapping: (target, { nodes }) => byzantineBroadcastMapping(target, nodes),
    followed: {
      "four nodes, and the sender lies": {
        constants: { nodes: 4, faulty: 1, lyingSender: true },
        nodes: 4,
        clients: [],
        timers: 2,
        crashes: 1,
        walks: 12,
        takes: ["echo", "getReady", "deceivedGetReady", "deliver", "deceivedDeliver"],
      },
    },
    mutants: {
      "a node that is ready counts twice": {
        mistake: {
          receive: {
            Ready: (node, message, from) => {
              for (const name of [from, `${from} again`])
                byzantineBroadcast.receive.Ready(node, message, name);
            },
          },
        },
        foundBy: "followed",
      },
    },
  });
});
