// Three real nodes in one process, with TCP on loopback and logs in files.

import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { quorumStoreConfig } from "../../../../impl/replication/quorum-store/config.ts";
import { getStored } from "../../../../impl/replication/quorum-store/copies.ts";
import type { KitQuorumStore } from "../../../../impl/replication/quorum-store/protocol.ts";
import {
  isCommand,
  isMessage,
  isResult,
} from "../../../../impl/replication/quorum-store/validation.ts";
import { type RunningNode, startNode } from "../../../../impl/runtime/server/start-node.ts";
import { connect } from "../../../../impl/runtime/tcp/client.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { until } from "../../../support/until.ts";
import { closedAddress, fastLimits, loopback } from "../../runtime/tcp/echo-nodes.ts";
import { createStoreCore } from "./test-node.ts";

const names = ["a", "b", "c"];
const cluster = "store";
const core = createStoreCore();
type Nodes = Record<string, RunningNode<KitQuorumStore>>;

/** Starts node `self` in a folder under `data`, adds it to `others`, and connects it to them. */
const startReplica = async (
  data: string,
  self: string,
  others: Nodes,
  overrides = {},
): Promise<void> => {
  const config = quorumStoreConfig({ nodes: names, limits: { log: 8 } });
  const peers = Object.fromEntries(names.map((name) => [name, closedAddress]));
  const options = {
    core,
    config,
    cluster,
    self,
    peers,
    listen: loopback(),
    initialise: false,
    isMessage,
    isCommand,
    limits: fastLimits,
  };
  const node = await startNode<KitQuorumStore>({
    ...options,
    data: join(data, self),
    ...overrides,
  });
  onTestFinished(() => node.stop());
  others[self] = node;

  // Ports are known only after the start. `moved` gives a node the new address of a peer.
  for (const peer of names.filter((name) => others[name] && name !== self)) {
    others[peer].moved(self, node.address);
    node.moved(peer, others[peer].address);
  }
};

const startCluster = async (overrides = {}) => {
  const data = temporaryFolder();
  const nodes: Nodes = {};
  for (const name of names)
    await startReplica(data, name, nodes, { initialise: true, ...overrides });
  return { data, nodes };
};

const connectTo = (node: RunningNode<KitQuorumStore>) => {
  const options = {
    addresses: [node.address],
    cluster,
    protocol: core.name,
    version: core.version,
    isResult,
    limits: fastLimits,
  };
  const client = connect<KitQuorumStore>({ ...options, timeoutMs: 30_000 });
  onTestFinished(() => client.close());
  return client;
};

const put = (key: string, value: string) => ({ type: "put", key, value }) as const;
const get = (key: string) => ({ type: "get", key }) as const;

test("a value written at one node can be read at another", async () => {
  const { nodes } = await startCluster();
  const [a, b] = [connectTo(nodes.a), connectTo(nodes.b)];
  expect(await b.request(get("k"))).toEqual({ type: "value", value: null, version: null });
  expect(await a.request(put("k", "x"))).toMatchObject({
    type: "written",
    version: { counter: 1, node: "a" },
  });
  expect(await b.request(get("k"))).toMatchObject({ type: "value", value: "x" });

  // A write quorum of 7 is impossible with three nodes.
  expect(await a.request({ ...put("k", "x"), w: 7 })).toMatchObject({ type: "refused" });
});

test("the store survives one stopped node but not two, and a restarted node catches up", async () => {
  const { data, nodes } = await startCluster();
  const a = connectTo(nodes.a);
  for (let i = 0; i < 10; i++) await a.request(put(`k${i}`, "old"));

  // Two nodes are a majority, but one is not.
  await nodes.c.stop();
  for (let i = 0; i < 10; i++)
    expect(await a.request(put(`k${i}`, "new"))).toMatchObject({ type: "written" });
  await nodes.b.stop();
  expect(await a.request(put("k0", "lost"))).toMatchObject({ type: "unavailable" });

  // c returns, and fetches the writes that it missed.
  await startReplica(data, "c", nodes);
  const hasNewValue = (i: number) =>
    getStored(nodes.c.state.state.copies, `k${i}`)?.copy.value === "new";
  await until("c has caught up", () => Array.from({ length: 10 }, (_, i) => i).every(hasNewValue));
  expect(await connectTo(nodes.c).request(get("k5"))).toMatchObject({
    type: "value",
    value: "new",
  });
});

test("a disconnected node catches up on the writes that it missed", async () => {
  const { nodes } = await startCluster({ limits: { ...fastLimits, queueFrames: 1 } });
  await until("a and c are connected", () => nodes.a.connected().includes("c"));

  // Cut a's connection to c. Its queue holds only one message, so the others are dropped.
  nodes.a.moved("c", closedAddress);
  const a = connectTo(nodes.a);
  for (let i = 0; i < 5; i++)
    expect(await a.request(put(`k${i}`, "new"))).toMatchObject({ type: "written" });

  // Reconnect.
  nodes.a.moved("c", nodes.c.address);
  const hasNewValue = (i: number) =>
    getStored(nodes.c.state.state.copies, `k${i}`)?.copy.value === "new";
  await until("c has caught up", () => [0, 1, 2, 3, 4].every(hasNewValue));
});

test("a node that lost its disk counts in no quorum until it has caught up", async () => {
  const { data, nodes } = await startCluster();

  // Only a and b store the value, and then b loses its disk.
  await nodes.c.stop();
  await connectTo(nodes.a).request(put("k", "x"));
  await nodes.b.stop();
  await nodes.a.stop();
  rmSync(join(data, "b"), { recursive: true });
  const restarted: Nodes = {};
  await startReplica(data, "c", restarted);
  await startReplica(data, "b", restarted, { initialise: true, replace: true });
  await until(
    "b and c are connected",
    () => restarted.b.connected().includes("c") && restarted.c.connected().includes("b"),
  );
  // These two are a majority, and neither knows of the value that was acknowledged.
  expect(await connectTo(restarted.c).request(get("k"))).toMatchObject({ type: "unavailable" });

  // Once b has copied the value from a, b and c can serve without a.
  await startReplica(data, "a", restarted);
  await until("b has joined", () => restarted.b.state.state.joining === null);
  await restarted.a.stop();
  expect(await connectTo(restarted.c).request(get("k"))).toMatchObject({
    type: "value",
    value: "x",
  });
  expect(await connectTo(restarted.b).request(put("k", "y"))).toMatchObject({
    type: "written",
    version: { counter: 2 },
  });
});

test("an acknowledged write survives a restart of all nodes", async () => {
  const { data, nodes } = await startCluster();
  await connectTo(nodes.b).request(put("k", "kept"));
  for (const name of names) await nodes[name].stop();
  const restarted: Nodes = {};
  for (const name of names) await startReplica(data, name, restarted);
  expect(await connectTo(restarted.c).request(get("k"))).toMatchObject({
    type: "value",
    value: "kept",
  });

  // This is the key's second write, made after b's second start.
  expect(await connectTo(restarted.b).request(put("k", "next"))).toMatchObject({
    version: { counter: 2, node: "b", start: 2 },
  });
});
