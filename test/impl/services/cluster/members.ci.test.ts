// Which nodes belong to a cluster after its members have changed or diverged, in virtual time.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { openLineage } from "../../../../impl/runtime/identity/lineage.ts";
import { awaitRefusal } from "../../../support/await-refusal.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { v1 as bank } from "../../kit/machine/bank.ts";
import { addressOf, type Cluster, withCluster } from "./cluster.ts";
import { eventually, sleep } from "./virtual-clock.ts";
import { linkFaults } from "./virtual-network.ts";

const deposit = async ({ nodes }: Cluster, id: string) =>
  (await nodes[id].deposit({ by: 1 })).total;

/** Starts a, b and c, with a total of 1. */
const createBank = async (cluster: Cluster) => {
  await cluster.create(["a", "b", "c"], bank);
  await deposit(cluster, "c");
};

const replace = async (cluster: Cluster, old: string, by: string) => {
  await cluster.add(by, old);
  await cluster.nodes[by]["remove-member"]({ id: old });
  await cluster.stop(old);
};

test("a node that was down forms a majority with a member that met none of its peers", () =>
  withCluster("raft", async (cluster) => {
    await createBank(cluster);
    await cluster.stop("c");
    for (const [old, by] of ["ad", "be", "df"]) await replace(cluster, old, by);
    await cluster.stopAll();
    for (const id of ["c", "f"]) await cluster.start(id);
    expect(await deposit(cluster, "c")).toBe(2);
  }));

/** Gives `all` empty folders as the first nodes of a new cluster, and starts only some of them. */
const createPartly = async (cluster: Cluster, all: string, started: string) => {
  for (const id of all) cluster.install(id, [...all], bank);
  for (const id of started) await cluster.start(id);
};

test("a wiped first node forms no majority with later members that never met it", () =>
  withCluster("raft", async (cluster) => {
    await createPartly(cluster, "abc", "ab");
    await deposit(cluster, "a");
    for (const id of "de") await cluster.add(id, "a");
    await sleep(1_500);
    for (const id of "de") await cluster.stop(id);
    await cluster.start("c");
    expect(await deposit(cluster, "a")).toBe(2);
    await cluster.stopAll();
    cluster.install("c", [..."abc"], bank);
    for (const id of "cde") await cluster.start(id);
    await expect(cluster.nodes.d.read({}, { timeoutMs: 5_000 })).rejects.toThrow();
    expect(cluster.lines.join("\n")).toMatch(/ c: .*"d" is not a member.*start a first node/);
    await cluster.stop("c");
    for (const id of "ab") await cluster.start(id);
    expect((await cluster.nodes.d.read()).total).toBe(2);
  }));

test.each(["raft", "multiPaxos", "zab"] as const)(
  "nodes of two %s clusters with the same names refuse each other",
  (log) =>
    withCluster(log, async (cluster) => {
      await createPartly(cluster, "abc", "bc");
      for (let i = 0; i < 3; i++) await deposit(cluster, "c");
      await cluster.stopAll();
      const foreign = cluster.installed.c;
      await createPartly(cluster, "abc", "ab");
      await deposit(cluster, "a");
      await cluster.stop("b");
      cluster.installed.c = foreign;
      await cluster.start("c");
      await sleep(3_000);
      for (const id of "ac") expect(cluster.nodes[id].node.connected()).toEqual([]);
      expect(cluster.lines.join("\n")).toMatch(/belong to different clusters.* node "b"/);
      await cluster.stop("c");
      await cluster.start("b");
      expect(await deposit(cluster, "a")).toBe(2);
    }),
);

test("first nodes that met in two separate groups form one cluster", () =>
  withCluster("raft", async (cluster) => {
    await createPartly(cluster, "abcde", "de");
    await sleep(1_000);
    await cluster.stopAll();
    for (const id of "abc") await cluster.start(id);
    await deposit(cluster, "a");
    await cluster.stopAll();
    for (const id of "cde") await cluster.start(id);
    expect(await deposit(cluster, "d")).toBe(2);
  }));

test("a node that was down accepts a member that was added again with a new disk", () =>
  withCluster("raft", async (cluster) => {
    await createBank(cluster);
    await cluster.stop("c");
    for (const [old, by] of ["ad", "da"]) await replace(cluster, old, by);
    await cluster.stop("b");
    await cluster.start("c");
    expect(await deposit(cluster, "c")).toBe(2);
  }));

test("a member that was added again outlives the refusal of a hello from before it joined", () =>
  withCluster("raft", async (cluster) => {
    await createBank(cluster);
    await cluster.add("d", "a");
    await cluster.nodes.b["transfer-leadership"]({ to: "b" });
    linkFaults.set("c", "cut");
    await cluster.nodes.b["remove-member"]({ id: "a" });
    await cluster.add("a", "b");
    await cluster.stop("b");
    linkFaults.clear();
    expect(await deposit(cluster, "a")).toBe(2);
  }));

test("a name can be added again after the leader restarted right after removing it", () =>
  withCluster("raft", async (cluster) => {
    await cluster.create(["a"], bank);
    await cluster.add("b", "a");
    await cluster.nodes.a["remove-member"]({ id: "b" });
    // This causes a checkpoint, so the log no longer mentions b.
    await cluster.nodes.a.pad({ text: "x".repeat(20_000) });
    await cluster.start("a");
    await cluster.add("b", "a");
    expect(await deposit(cluster, "b")).toBe(1);
  }));

test("a removal is refused if it relies on a node that stopped a moment ago", () =>
  withCluster("raft", async (cluster) => {
    await createBank(cluster);
    await cluster.nodes.a["transfer-leadership"]({ to: "a" });
    await sleep(1_000);
    await cluster.stop("b");
    const why = await awaitRefusal(cluster.nodes.a["remove-member"]({ id: "c" }));
    expect(why).toContain("b is not responding");
    expect(await deposit(cluster, "c")).toBe(2);
  }));

test("a member whose disk was wiped stops, also after the members have changed", () =>
  withCluster("raft", async (cluster) => {
    await createBank(cluster);
    await cluster.add("d", "a");
    cluster.install("d", ["a", "b", "c", "d"], bank);
    await cluster.start("d");
    await sleep(1_000);
    expect(cluster.failures.splice(0)).toEqual([expect.stringContaining("its disk was wiped")]);
  }));

test.each([
  ['["ab12","cd34"]', ["ab12", "cd34", "own"]],
  ["[damaged", ["own"]],
])("the stored lineage %s opens as %j", (text, expected) => {
  const data = temporaryFolder();
  writeFileSync(join(data, ".lineage.json"), text);
  expect(openLineage(data, ["own"]).list()).toEqual(expected);
});

test("a node keeps out another cluster of the same name that has a newer configuration", () =>
  withCluster("raft", async (cluster) => {
    await cluster.create(["x"], bank);
    for (let i = 0; i < 10; i++) await deposit(cluster, "x");
    await createBank(cluster);
    const mistake = cluster.nodes.x["add-member"](
      { id: "c", address: addressOf("c") },
      { timeoutMs: 5_000 },
    );
    await expect(mistake).rejects.toThrow("no answer");
    expect(cluster.nodes.x.node.connected()).toEqual([]);
    expect(await deposit(cluster, "c")).toBe(2);
  }));

test.each(["running", "down"])(
  "a node that was %s when it was removed refuses stale reads",
  (when) =>
    withCluster("raft", async (cluster) => {
      await createBank(cluster);
      if (when === "down") await cluster.stop("c");
      await cluster.nodes.a["remove-member"]({ id: "c" });
      if (when === "down") await cluster.start("c");
      await sleep(3_000);
      await expect(cluster.nodes.c.read({ stale: true })).rejects.toThrow("not a member");
    }),
);

test.each(["constructor", "__proto__"])("a request to add a member called %s stops no node", (id) =>
  withCluster("raft", async (cluster) => {
    await createBank(cluster);
    await cluster.nodes.a["add-member"](
      { id, address: addressOf("d") },
      { timeoutMs: 1_000 },
    ).catch(() => {});
    expect(await deposit(cluster, "c")).toBe(2);
  }),
);

test("learners that agree with each other cannot outvote the only voter", () =>
  withCluster("raft", async (cluster) => {
    await cluster.create(["a"], bank);
    for (const id of ["b", "c"]) await cluster.add(id, "a", { learner: true });
    for (const id of ["b", "c"]) cluster.stateOf(id).machine.total = 100;
    await deposit(cluster, "a");
    await sleep(3_000);
    const roles = ["a", "b", "c"].map((id) => cluster.nodes[id].leadership().role);
    expect(roles).toEqual(["leader", "diverged", "diverged"]);
  }));

test.each(["raft", "multiPaxos", "zab", "leaderFollower"] as const)(
  "a diverged leader of %s leads in no view, and loses its job",
  (log) =>
    withCluster(log, async (cluster) => {
      await createBank(cluster);
      const [id] = cluster.jobs;
      const node = cluster.nodes[id];
      cluster.stateOf(id).machine.total = 100;
      await deposit(cluster, id);
      await eventually(async () =>
        expect(await node.status()).toMatchObject({ role: "diverged", also: { leader: "none" } }),
      );
      expect(node.leadership()).toMatchObject({ role: "diverged", leader: null });
      expect(cluster.jobs).not.toContain(id);
    }),
);
