// Upgrades running clusters from the previous release, as docs/how-to/upgrade.md describes.
// That release is built from the repository's history, so a shallow clone cannot run this.
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { raft } from "../../../impl/consensus/raft/raft.ts";
import * as current from "../../../impl/entries/multi-leader.ts";
import * as paxosEntry from "../../../impl/entries/multi-paxos.ts";
import * as commitEntry from "../../../impl/entries/two-phase-commit.ts";
import { connect } from "../../../impl/kit/client.ts";
import { formatAddress } from "../../../impl/runtime/tcp/address.ts";
import { keyValue } from "../../../impl/storage/key-value/key-value.ts";
import { until } from "../../support/until.ts";
import { buildRelease } from "./build-release.ts";
import { runCommand } from "./quorate-run.ts";
import { type RaftCluster, startClients, startRaftCluster } from "./raft-cluster.ts";
import {
  importRelease,
  type Placement,
  runUnderLoad,
  startMixedCluster,
} from "./rolling-upgrade.ts";

const NODES = ["a", "b", "c"];

/** A busy machine must not cause elections. */
const FLAGS = ["--election", "[2000,4000]"];

/** Together these are large enough for snapshots to be streamed. */
const LARGE_KEYS = ["l1", "l2", "l3", "l4", "l5", "l6"];
const largeValue = (key: string) => key.padEnd(400_000, "x");

/** Writes more entries than the leader keeps, so that a node that is down will need a snapshot. */
const outrunLog = async ({ client }: RaftCluster) => {
  for (let round = 0; round < 10; round++)
    await Promise.all(Array.from({ length: 50 }, () => client.put({ key: "filler", value: "" })));
};

/** Waits until a node's own replica has a new write, and checks that it has the old ones. */
const expectCaughtUp = async (cluster: RaftCluster, node: string) => {
  const client = connect(raft(keyValue), { at: [cluster.addresses[node]], timeoutMs: 60_000 });
  onTestFinished(() => client.close());
  const holds = async (key: string, value: string) => {
    const result = await client.get({ key, stale: true });
    return result.type === "value" && result.value === value;
  };
  const mark = String(performance.now());
  await cluster.client.put({ key: "mark", value: mark });
  await until(`${node} has caught up`, () => holds("mark", mark), 120_000);
  for (const key of LARGE_KEYS) expect(await holds(key, largeValue(key)), key).toBe(true);
};

test("a Raft cluster stays linearizable during a rolling upgrade from the previous release", async () => {
  const releasedCommand = join(buildRelease(), "dist/checker/cli/main.js");
  const cluster = await startRaftCluster(NODES, NODES.length, releasedCommand, FLAGS);
  for (const key of LARGE_KEYS) await cluster.client.put({ key, value: largeValue(key) });
  const clients = startClients(cluster, 4);
  const restart = async (node: string, start: (node: string) => Promise<void>) => {
    await cluster.kill(node);
    await outrunLog(cluster);
    await start(node);
    await expectCaughtUp(cluster, node);
    await clients.waitForReplies(100);
  };

  const leader = await cluster.leader();
  for (const follower of NODES.filter((node) => node !== leader))
    await restart(follower, cluster.upgrade);
  // An old node must also be able to follow a new leader.
  await restart(leader, cluster.start);
  await restart(leader, cluster.upgrade);

  expect(await clients.stopAndCheck()).toMatchObject({ verdict: "holds", violations: [] });
  const at = Object.values(cluster.addresses).map(formatAddress).join();
  expect(await runCommand("status", "--at", at)).toEqual([0, expect.not.stringMatching(/alarm/i)]);
});

test("multi-leader's anti-entropy repairs in both directions during a rolling upgrade", async () => {
  const released = await importRelease<typeof current>("multi-leader");
  const [OFTEN_MS, NEVER_MS] = [50, 3_600_000];
  const startWith =
    ({ start, multiLeader }: typeof current, compareMs: number) =>
    (placement: Placement) =>
      start(multiLeader, { ...placement, config: { compare: [compareMs, compareMs] } });
  const { nodes, restart } = await startMixedCluster(startWith(released, NEVER_MS));
  const read = async (id: string, key: string) => {
    const result = await nodes[id].get({ key });
    return result.type === "values" ? result.values.join() : undefined;
  };
  // A new node serves alone only after it has met all its peers, which its first answer shows.
  for (const id of NODES) await read(id, "any");
  const waitForRepair = (id: string, key: string) =>
    until(`${id} has ${key}`, async () => (await read(id, key)) === key, 20_000);
  /** The node stops afterwards, so that its broadcast is lost. */
  const writeAlone = async (id: string, release: typeof current, key: string) => {
    await Promise.all(Object.values(nodes).map((node) => node.close()));
    await restart(id, startWith(release, NEVER_MS));
    await nodes[id].put({ key, value: key });
    await nodes[id].close();
  };

  // Only one node starts comparisons, so each release in turn is the one that sends `Seen`.
  const rounds = [
    { newKey: "new", oldKey: "old", newMs: OFTEN_MS, oldMs: NEVER_MS },
    { newKey: "newer", oldKey: "__proto__", newMs: NEVER_MS, oldMs: OFTEN_MS },
  ];
  for (const { newKey, oldKey, newMs, oldMs } of rounds) {
    await writeAlone("a", current, newKey);
    await writeAlone("b", released, oldKey);
    await restart("a", startWith(current, newMs));
    expect(await read("a", oldKey)).toBe("");
    await restart("b", startWith(released, oldMs));
    await waitForRepair("a", oldKey);
    await waitForRepair("b", newKey);
  }

  // An old node gets all keys from a new one, and keeps them when it is upgraded.
  await restart("b", startWith(current, OFTEN_MS));
  for (const release of [released, current]) {
    await restart("c", startWith(release, OFTEN_MS));
    for (const key of rounds.flatMap(({ newKey, oldKey }) => [newKey, oldKey]))
      await waitForRepair("c", key);
  }
});

test("Multi-Paxos keeps large writes during a rolling upgrade, and a restart of all nodes", async () => {
  const released = await importRelease<typeof paxosEntry>("multi-paxos");
  const startWith =
    ({ start, multiPaxos, keyValue }: typeof paxosEntry) =>
    (placement: Placement) =>
      start(multiPaxos(keyValue), { ...placement, config: { keep: 8 }, timeoutMs: 120_000 });
  const { peers, nodes, restart } = await startMixedCluster(startWith(released));
  const at = Object.values(peers);
  const client = released.connect(released.multiPaxos(released.keyValue), {
    at,
    timeoutMs: 120_000,
  });
  onTestFinished(() => client.close());
  const valueAt = (i: number) => String(i).padEnd(60_000, "x");
  let written = 0;
  const write = async () => {
    await client.put({ key: `k${written}`, value: valueAt(written) });
    written++;
  };
  for (const id of NODES) {
    // The node misses so much that it needs a streamed snapshot.
    await runUnderLoad([write], () => nodes[id].close(), 30);
    await runUnderLoad([write], () => restart(id, startWith(paxosEntry)), 5);
    expect(await nodes[id].get({ key: "k0" })).toMatchObject({ value: valueAt(0) });
  }
  await Promise.all(NODES.map((id) => nodes[id].close()));
  await Promise.all(NODES.map((id) => restart(id, startWith(paxosEntry))));
  for (let i = 0; i < written; i++)
    expect(await nodes[NODES[i % 3]].get({ key: `k${i}` })).toMatchObject({ value: valueAt(i) });
});

test("two-phase commit stays atomic during a rolling upgrade", async () => {
  const released = await importRelease<typeof commitEntry>("two-phase-commit");
  const createManager = () => {
    const [prepared, done] = [new Map<string, string>(), [] as string[]];
    return {
      done,
      prepare: (name: string, work: string) => void prepared.set(name, work),
      commit: (name: string) => {
        if (isCommitBroken) throw new Error("the database is down");
        if (prepared.has(name)) done.push(prepared.get(name) as string);
        prepared.delete(name);
      },
      abort: (name: string) => void prepared.delete(name),
      recover: () => [...prepared.keys()],
    };
  };
  let isCommitBroken = false;
  const managers = new Map(["b", "c"].map((store) => [store, createManager()]));
  const startWith =
    ({ startCommitNode }: typeof commitEntry) =>
    ({ id = "", peers = {}, ...placement }: Placement) => {
      const resource = managers.get(id);
      const config = { milliseconds: { votes: [5_000, 6_000] } } as const;
      const common = { ...placement, id, peers, config, coordinator: "a" };
      return startCommitNode({
        ...common,
        ...(resource && { resource, sweep: true }),
      });
    };
  const { peers, nodes, restart } = await startMixedCluster(startWith(released));
  const oldClient = released.connectCommit({ at: [peers.a], timeoutMs: 60_000 });
  onTestFinished(oldClient.close);
  const [from, to] = ["b", "c"].map((store) => ({ store, account: "x" }));
  await nodes.b.open({ account: "x", amount: 1_000_000 });
  await nodes.c.open({ account: "x", amount: 0 });
  const order = (id: string) => ({ id, work: ["b", "c"].map((store) => ({ store, work: id })) });
  const paid: string[] = [];
  let orders = 0;
  const pay = async () => {
    const id = `order ${orders++}`;
    const { type } = await oldClient.transaction({ ...order(id), from, to, amount: 1 });
    if (type === "committed") paid.push(id);
  };

  await runUnderLoad([pay], () => restart("a", startWith(commitEntry)), 10);
  // The old coordinator must finish a transaction of work alone that the new one has decided.
  isCommitBroken = true;
  expect(await nodes.a.transaction(order("alone"))).toEqual({ type: "committed" });
  await restart("a", startWith(released));
  isCommitBroken = false;
  for (const id of ["b", "a", "c"])
    await runUnderLoad([pay], () => restart(id, startWith(commitEntry)), 10);
  expect(await nodes.a.transaction(order("alone"))).toEqual({ type: "committed" });

  for (const { recover, done } of managers.values()) {
    await until("the work is finished", () => recover().length === 0, 60_000);
    expect(done.toSorted()).toEqual([...paid, "alone"].sort());
  }
  expect(paid.length).toBeGreaterThan(20);
  expect(await nodes.c.balance({ account: "x" })).toMatchObject({ amount: paid.length });
});
