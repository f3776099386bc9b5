// What a node does and says when its identity is in doubt, in virtual time.

import { cpSync } from "node:fs";
import { expect, test } from "vitest";
import { awaitRefusal } from "../../../support/await-refusal.ts";
import { v1 as bank } from "../../kit/machine/bank.ts";
import { addressOf, type Cluster, withCluster } from "./cluster.ts";
import { sleep } from "./virtual-clock.ts";

const deposit = async ({ nodes }: Cluster, id: string) =>
  (await nodes[id].deposit({ by: 1 }, { timeoutMs: 8_000 })).total;

const readAlarms = async ({ nodes }: Cluster, id: string): Promise<string> =>
  ((await nodes[id].status()).alarms ?? []).join("\n");

const addMember = ({ nodes }: Cluster, id: string) =>
  nodes.a["add-member"]({ id, address: addressOf(id) }, { timeoutMs: 8_000 });

/** Starts nodes on empty folders. Those that are not among `members` wait to be added. */
const startEmpty = async (cluster: Cluster, ids: string, members: string) => {
  for (const id of ids) cluster.install(id, [...members], bank);
  for (const id of ids) await cluster.start(id);
};

/** Starts a cluster with a total of 1. */
const createBank = async (cluster: Cluster, ids: string, members = ids) => {
  await startEmpty(cluster, ids, members);
  await deposit(cluster, ids[0]);
  await sleep(1_500);
};

const restartWithPeers = (cluster: Cluster, id: string, ids: string) => {
  cluster.installed[id].options.peers = Object.fromEntries(
    [...ids].map((peer) => [peer, addressOf(peer)]),
  );
  return cluster.start(id);
};

const takeFailures = async (cluster: Cluster): Promise<string> => {
  await sleep(8_000);
  return cluster.failures.splice(0).join("\n");
};

test("empty nodes with a longer list wait, also while the real node is down, and can be added", () =>
  withCluster("raft", async (cluster) => {
    await createBank(cluster, "a");
    await startEmpty(cluster, "bc", "abc");
    await cluster.stop("a");
    await expect(cluster.nodes.b.read({}, { timeoutMs: 8_000 })).rejects.toThrow("no answer");
    expect(await readAlarms(cluster, "b")).toMatch(/does not found a second cluster.*--join/);
    await cluster.start("a");
    for (const id of "bc") await addMember(cluster, id);
    expect(await deposit(cluster, "c")).toBe(2);
    expect(await readAlarms(cluster, "c")).toBe("");
  }));

test("waiting nodes give no majority to a member that has entries and their longer list", () =>
  withCluster("raft", async (cluster) => {
    await createBank(cluster, "ab", "abc");
    await startEmpty(cluster, "c", "abcde");
    await deposit(cluster, "c");
    await startEmpty(cluster, "de", "abcde");
    for (const id of "ab") await cluster.crash(id);
    await expect(deposit(cluster, "c")).rejects.toThrow();
  }));

test("with fixed members, each start of an empty node with a longer list fails", () =>
  withCluster("multiPaxos", async (cluster) => {
    await createBank(cluster, "a");
    await expect(startEmpty(cluster, "b", "abc")).rejects.toThrow("members are fixed");
    await expect(cluster.start("b")).rejects.toThrow("members are fixed");
  }));

test.each(["raft", "multiPaxos", "zab"] as const)(
  "founders of %s whose lists differ serve, if all their majorities overlap",
  (log) =>
    withCluster(log, async (cluster) => {
      await startEmpty(cluster, "a", "ab");
      await startEmpty(cluster, "cb", "abc");
      await cluster.stop("a");
      expect(await deposit(cluster, "c")).toBe(1);
      await cluster.start("a");
      await sleep(3_000);
      expect(cluster.lines.join("\n")).not.toMatch(/second cluster|two clusters/);
    }),
);

/** Nodes b and c found a cluster while a, which they list, is down. */
const createTwoClusters = async (cluster: Cluster) => {
  await createBank(cluster, "a");
  await cluster.stop("a");
  await createBank(cluster, "bc", "abc");
  await deposit(cluster, "b");
};

test("a node that restarts with the peers of a second cluster keeps its log, and both sides alarm", () =>
  withCluster("raft", async (cluster) => {
    await createTwoClusters(cluster);
    await restartWithPeers(cluster, "a", "abc");
    await sleep(5_000);
    expect(await deposit(cluster, "a")).toBe(2);
    for (const id of "abc") expect(await readAlarms(cluster, id)).toContain("two clusters");
  }));

test("add-member does not join two logs, and remove-member ends its alarm", () =>
  withCluster("raft", async (cluster) => {
    await createTwoClusters(cluster);
    await cluster.start("a");
    await expect(addMember(cluster, "b")).rejects.toThrow();
    expect(await readAlarms(cluster, "a")).toMatch(/log of another cluster.*remove-member/);
    expect([await deposit(cluster, "a"), await deposit(cluster, "b")]).toEqual([2, 3]);
    await cluster.nodes.a["remove-member"]({ id: "b" });
    await sleep(2_000);
    expect(await readAlarms(cluster, "a")).toBe("");
  }));

test("add-member confirms a voter that is down, but not one that runs on another disk", () =>
  withCluster("raft", async (cluster) => {
    await createBank(cluster, "abc");
    await cluster.stop("c");
    expect((await addMember(cluster, "c")).type).toBe("members");
    await startEmpty(cluster, "c", "ab");
    expect(await awaitRefusal(addMember(cluster, "c"))).toContain("another disk");
    await sleep(6_000);
    expect(await awaitRefusal(addMember(cluster, "c"))).toContain("another disk");
    expect(await readAlarms(cluster, "c")).toContain("still a member, with another disk");
    await cluster.stop("c");
    await cluster.nodes.a["remove-member"]({ id: "c" });
    expect((await cluster.add("c", "a")).type).toBe("members");
  }));

test("a copy of a running node's folder stops, and the original keeps its connections", () =>
  withCluster("raft", async (cluster) => {
    await createBank(cluster, "abc");
    const { options } = cluster.installed.c;
    const data = `${options.data}-copy`;
    cpSync(options.data, data, { recursive: true });
    const peers = { ...options.peers, c: addressOf("copy") };
    cluster.installed.copy = { machine: bank, options: { ...options, data, peers } };
    await cluster.start("copy");
    expect(await takeFailures(cluster)).toMatch(/^copy stopped.*is a copy.*backup and restore/);
    expect(cluster.lines.join("\n")).not.toContain("replaced by a newer connection");
    expect(await deposit(cluster, "c")).toBe(2);
  }));

test("the real folder is not blamed if its peers have run on empty ones", () =>
  withCluster("multiPaxos", async (cluster) => {
    await createBank(cluster, "abc");
    await cluster.stopAll();
    const real = cluster.installed.c;
    await createBank(cluster, "abc");
    cluster.installed.c = real;
    await cluster.start("c");
    const failures = await takeFailures(cluster);
    expect(failures).toMatch(/c stopped.*two clusters.*Keep all folders/);
    expect(failures).not.toMatch(/wiped|--replace/);
  }));

test.each(["raft", "multiPaxos"] as const)(
  "a superseded folder of %s is told that it was replaced",
  (log) =>
    withCluster(log, async (cluster) => {
      await createBank(cluster, "abc");
      await cluster.stop("c");
      const old = cluster.installed.c;
      if (log === "raft") {
        await cluster.nodes.a["remove-member"]({ id: "c" });
        await cluster.add("c", "a");
      } else {
        cluster.install("c", [..."abc"], bank);
        Object.assign(cluster.installed.c.options, { replace: true });
        await cluster.start("c");
      }
      await deposit(cluster, "c");
      cluster.installed.c = old;
      await cluster.start("c");
      const failures = await takeFailures(cluster);
      expect(failures).toMatch(/^c stopped.*this node was replaced/);
      expect(failures).not.toMatch(/original disk|--replace/);
    }),
);

test("a node alarms if it has no address for a member, but not for a removed one", () =>
  withCluster("raft", async (cluster) => {
    await createBank(cluster, "abc");
    await restartWithPeers(cluster, "b", "ab");
    await sleep(5_000);
    expect(await readAlarms(cluster, "b")).toContain("no address for c");
    await cluster.stop("c");
    await cluster.nodes.a["remove-member"]({ id: "c" });
    await cluster.stop("a");
    await cluster.start("b");
    await sleep(5_000);
    expect(await readAlarms(cluster, "b")).toBe("");
  }));

test("an alarm about a peer that is no longer called says how to clear it", () =>
  withCluster("raft", async (cluster) => {
    await createBank(cluster, "a");
    await cluster.stop("a");
    await createBank(cluster, "bc", "abc");
    await restartWithPeers(cluster, "a", "abc");
    await sleep(3_000);
    expect(await readAlarms(cluster, "b")).toMatch(/two clusters.*has your data$/);
    for (const id of "bc") await cluster.stop(id);
    await sleep(3_000);
    expect(await readAlarms(cluster, "a")).toContain("stays until this node restarts");
    await cluster.start("a");
    await sleep(3_000);
    expect(await readAlarms(cluster, "a")).toBe("");
  }));
