// Multiplies one kind of history by ten while the live data stays the same, and checks what the nodes
// retain. `npm run bench -- --only services/ageing` measures their CPU time under the same growth.
//
// It runs the store, a user's machine, the lock service and the database. The kinds of history are
// past writes, idempotency keys, clients, expired entries, watchers of other prefixes, restarts and
// past members.
import assert from "node:assert/strict";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { test, vi } from "vitest";
import * as database from "../../../../impl/entries/database.ts";
import * as kit from "../../../../impl/entries/kit.ts";
import * as locks from "../../../../impl/entries/lock-service.ts";
import { startStore } from "../../../../impl/entries/quorum-store.ts";
import * as raft from "../../../../impl/entries/raft.ts";
import { startCommitNode } from "../../../../impl/entries/two-phase-commit.ts";
import { retentionLimits } from "../../../../impl/kit/retention.ts";
import { sizeLimits } from "../../../../impl/kit/size-limits.ts";
import { estimateSize } from "../../../../impl/kit/values.ts";
import { isLarge } from "../../../large.ts";
import { sampleEvenly } from "../../../support/sample-evenly.ts";
import type { Untyped } from "../../kit/machine/logs.ts";
import { AgeingCluster, ageingCases, FIRST_NODES, type History, subjects } from "./ageing.ts";
import { addressOf, withCluster } from "./cluster.ts";
import { sleep } from "./virtual-clock.ts";

const { SEGMENT_BYTES, started } = vi.hoisted(() => ({
  SEGMENT_BYTES: 2 ** 12,
  /** The latest node of each name. `startDatabase` does not return its node. */
  started: new Map<string, Untyped>(),
}));

vi.mock(import("../../../../impl/kit/start.ts"), async (original) => {
  const real = await original();
  const start = async (protocol: Untyped, options: Untyped) => {
    started.set(options.id, await real.start(protocol, options));
    return started.get(options.id);
  };
  return { ...real, start };
});

vi.mock(import("../../../../impl/runtime/wal/open-log.ts"), async (original) => {
  const real = await original();
  const small = { segmentBytes: SEGMENT_BYTES, aheadBytes: 0 };
  const openLog = (data: string, options: Untyped, environment: Untyped): Untyped =>
    real.openLog(data, { ...options, ...small }, environment);
  return { ...real, openLog };
});

Object.assign(retentionLimits, { commands: 2 ** 13, results: 2 ** 12 });
const MAX_SESSIONS = 48;
const KEEP = 20;
const SESSION_BYTES = 160;

const SCALE = isLarge ? 5 : 1;
const YOUNG_COUNTS: Record<History, number> = {
  writes: 30,
  keys: 15,
  clients: 10,
  expired: 15,
  watchers: 3,
  restarts: 1,
  // Only a member that joins after the first compaction gets a snapshot, which holds back the log.
  members: 3,
};

const sum = (numbers: readonly number[]) => numbers.reduce((total, one) => total + one, 0);

const measureNode = (folder: string, id: string) => {
  const memory = started.get(id).node.state;
  const { state } = memory;
  const groups: Untyped[] = state.shard ? [...state.directory, ...state.shard] : [state];
  const sessionBytes = sum(groups.map(({ answered }) => estimateSize(answered)));
  const entries: Untyped[] = groups.flatMap(({ log }) => log.entries);
  const measureFiles = (pattern: RegExp) =>
    sum(
      readdirSync(join(folder, id))
        .filter((name) => pattern.test(name))
        .map((name) => statSync(join(folder, id, name)).size),
    );
  const segmentBytes = measureFiles(/\.wal$/);
  const cappedFileBytes = measureFiles(/^\.(starts|lineage)\.json$/);
  return {
    sessions: sum(groups.map(({ answered }) => Object.keys(answered).length)),
    sessionBytes,
    entries: Math.max(...groups.map(({ log }) => log.entries.length)),
    commandBytes: estimateSize(entries.filter(({ members }) => members === undefined)),
    otherStateBytes: estimateSize(memory) - sessionBytes - estimateSize(entries),
    segmentBytes,
    cappedFileBytes,
    otherFileBytes: measureFiles(/./) - segmentBytes - cappedFileBytes,
  };
};

type Usage = ReturnType<typeof measureNode>;

/** Anything without a limit of its own may grow only by the digits of its counters. */
const computeLimits = (young: Usage): Usage => {
  // The limit leaves out the nodes' own sessions, and a batch that is not yet due.
  const sessions = 1.25 * MAX_SESSIONS;
  const sessionBytes = sessions * SESSION_BYTES + retentionLimits.results;
  const otherStateBytes = young.otherStateBytes + 500;
  const checkpointBytes = sessionBytes + retentionLimits.commands + otherStateBytes;
  return {
    sessions,
    sessionBytes,
    entries: 2 * KEEP,
    commandBytes: retentionLimits.commands,
    otherStateBytes,
    // A log grows to twice its checkpoint and the slack, and then holds the next checkpoint too.
    segmentBytes: 3 * checkpointBytes + sizeLimits.slackBytes + 2 * SEGMENT_BYTES,
    // These files list the latest 64 starts, and the first 16 nodes.
    cappedFileBytes: 64 * 30 + 16 * 40,
    otherFileBytes: young.otherFileBytes + 150,
  };
};

/** The nodes keep these histories outside the state machine, so on plain Raft one machine suffices. */
const HISTORIES_OF_NODES: readonly History[] = ["clients", "restarts", "members"];
const distinctCases = ageingCases.filter(
  ([subject, history]) =>
    subject === "store" || subject === "database" || !HISTORIES_OF_NODES.includes(history),
);

test.for(isLarge ? sampleEvenly(distinctCases, 2) : distinctCases)(
  "%s stays within its limits with ten times the history of %s",
  ([subject, history]) =>
    withCluster("raft", async ({ folder }) => {
      const config = { election: [600, 1_200], heartbeat: [200, 200], keep: KEEP };
      const cluster = new AgeingCluster(subjects[subject]({ kit, raft, locks, database }), {
        folder,
        options: { config, maxSessions: MAX_SESSIONS },
        findAddress: addressOf,
      });
      const ageAndMeasure = async (count: number) => {
        await cluster.age(history, count);
        await sleep(100);
        await cluster.write();
        await sleep(2_000);
        return FIRST_NODES.map((id) => measureNode(folder, id));
      };
      try {
        await cluster.start();
        // A transaction of the database takes several commands.
        const commandsPerEvent = subject === "database" && history === "writes" ? 3 : 1;
        const count = (SCALE * YOUNG_COUNTS[history]) / commandsPerEvent;
        const young = await ageAndMeasure(count);
        const old = await ageAndMeasure(9 * count);
        const excesses = FIRST_NODES.flatMap((id, i) =>
          Object.entries(computeLimits(young[i])).flatMap(([name, limit]) => {
            const used = old[i][name as keyof Usage];
            return used > limit ? [`${id} has ${used} ${name}, but the limit is ${limit}`] : [];
          }),
        );
        assert.deepEqual(excesses, []);
        for (const id of FIRST_NODES)
          assert.equal((await started.get(id).status()).alarms, undefined);
      } finally {
        await cluster.close();
      }
    }),
);

// The quorum store and two-phase commit have no replicated log, sessions or changes of members.

const SMALL_LIMITS = { log: 20, writes: 10, results: 10 };
const peers = Object.fromEntries(FIRST_NODES.map((id) => [id, addressOf(id)]));

interface FixedCluster {
  start(options: object): Promise<Untyped>;
  /** Runs once, before the history begins. */
  prepare?(nodes: Untyped[]): Promise<unknown>;
  /** Adds one event to the history. `n` is ever new. */
  age(nodes: Untyped[], n: number): Promise<void>;
  /** The bytes that a node must remember of each event for good. */
  readonly bytesPerEvent: number;
}

const startQuorumNode = (options: Untyped) => {
  const { log, writes } = SMALL_LIMITS;
  return startStore({ ...options, config: { limits: { log, writes } } });
};

const fixedClusters: Record<string, FixedCluster> = {
  "the quorum store's writes and compare-and-sets": {
    start: startQuorumNode,
    age: async (nodes, n) => {
      const [key, node] = [`live/${n % 4}`, nodes[n % nodes.length]];
      assert.equal((await node.put({ key, value: "old" })).type, "written");
      assert.equal((await node.cas({ key, expected: "old", value: "new" })).type, "written");
    },
    bytesPerEvent: 0,
  },
  "the quorum store's deleted keys": {
    start: startQuorumNode,
    prepare: ([node]) => node.put({ key: "job/waiting", value: "" }),
    age: async ([node], n) => {
      assert.equal((await node.put({ key: `job/${n}`, value: "x".repeat(300) })).type, "written");
      assert.equal((await node.delete({ key: `job/${n}` })).type, "written");
      if (n % 10 === 0) assert.deepEqual((await node.list()).keys, ["job/waiting"]);
    },
    // A tombstone has the key and a version, but not the value.
    bytesPerEvent: 200,
  },
  "two-phase commit's transfers": {
    start: (options: Untyped) => {
      const { log, results } = SMALL_LIMITS;
      return startCommitNode({
        ...options,
        coordinator: "a",
        config: { limits: { log, results } },
      });
    },
    prepare: ([, ...stores]) =>
      Promise.all(stores.map((store) => store.open({ account: "x", amount: 1e6 }))),
    age: async ([coordinator], n) => {
      const [from, to] = ["b", "c"].map((store) => ({ store, account: "x" }));
      const { type } = await coordinator.transfer({ id: `transfer ${n}`, from, to, amount: 1 });
      assert.equal(type, "committed");
    },
    // The coordinator keeps a hash of each id, so that it never runs a transfer twice.
    bytesPerEvent: 40,
  },
};

const fixedCases = Object.keys(fixedClusters);

test.for(isLarge ? sampleEvenly(fixedCases, 1) : fixedCases)(
  "nodes stay within their limits with ten times %s",
  (name) =>
    withCluster("raft", async ({ folder }) => {
      const { start, prepare, age, bytesPerEvent } = fixedClusters[name];
      const nodes = await Promise.all(
        FIRST_NODES.map((id) => start({ id, peers, data: join(folder, id) })),
      );
      let events = 0;
      const ageAndMeasure = async (total: number) => {
        while (events < total) await age(nodes, events++);
        await sleep(2_000);
        return Promise.all(
          nodes.map(async ({ node }) => ({
            stateBytes: estimateSize(node.state),
            logBytes: (await node.status()).log.bytes,
          })),
        );
      };
      try {
        await sleep(1_000);
        await prepare?.(nodes);
        const young = await ageAndMeasure(20 * SCALE);
        const old = await ageAndMeasure(200 * SCALE);
        for (const [i, { stateBytes, logBytes }] of old.entries()) {
          // Tables of recent requests hold between one and two generations.
          const stateLimit = 1.5 * young[i].stateBytes + events * bytesPerEvent;
          assert.ok(stateBytes <= stateLimit, `${FIRST_NODES[i]} has ${stateBytes} bytes of state`);
          const logLimit = 3 * stateLimit + 3 * SEGMENT_BYTES;
          assert.ok(logBytes <= logLimit, `${FIRST_NODES[i]} has ${logBytes} bytes of log`);
        }
      } finally {
        await Promise.all(nodes.map((node) => node.close()));
      }
    }),
);
