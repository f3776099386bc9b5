// A backup must have every write that was acknowledged before it began, in virtual time.
import { expect, test } from "vitest";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { type LogName, logs } from "../../kit/machine/logs.ts";
import { type Cluster, withCluster } from "./cluster.ts";
import { sleep } from "./virtual-clock.ts";
import { cutLink } from "./virtual-network.ts";

const IDS = ["a", "b", "c"];

const CASES: readonly (readonly [LogName, mode?: string])[] = [
  ["raft"],
  ["multiPaxos"],
  ["zab"],
  ["primaryBackup"],
  ...["majority", "semi-sync", "async"].map((mode) => ["leaderFollower", mode] as const),
];

/** Cuts the leader off from its peers but not from clients, and has its successor take a write. */
const deposeLeader = async (cluster: Cluster, mode: string | undefined) => {
  if (mode !== undefined) cluster.options = { config: { mode } };
  await cluster.create(IDS, keyValue);
  await cluster.nodes.a.put({ key: "day", value: "monday" });
  await sleep(2_000);
  const old = cluster.nodes.a.leadership().leader;
  const others = IDS.filter((id) => id !== old);
  // A leader steps down after an election timeout without a majority. This one must not get to that.
  cluster.nodes[old].node.state.config.election = [600_000, 600_000];
  await sleep(2_000);
  for (const id of others) cutLink(old, id);
  if (mode !== undefined) await cluster.nodes[others[0]].promote();
  await cluster.nodes[others[0]].put({ key: "day", value: "tuesday" });
  expect(cluster.nodes[old].leadership().leader).toBe(old);
  return { old, others };
};

const readFromBackup = async (cluster: Cluster, file: string): Promise<string> => {
  await cluster.restore(["x"], keyValue, file);
  return (await cluster.nodes.x.get({ key: "day" })).value;
};

for (const [log, mode] of CASES) {
  const subject = mode === undefined ? log : `${log} in ${mode}`;

  test(`a backup of ${subject} has the latest write, though a deposed leader is listed first`, () =>
    withCluster(log, async (cluster) => {
      const { old, others } = await deposeLeader(cluster, mode);
      const file = await cluster.backUp(old, [old, ...others]);
      expect(await readFromBackup(cluster, file)).toBe("tuesday");
    }));

  test(`a deposed leader of ${subject} gives no backup if its successor has stopped`, () =>
    withCluster(log, async (cluster) => {
      const { old, others } = await deposeLeader(cluster, mode);
      await cluster.stop(cluster.nodes[others[0]].leadership().leader);
      await expect(cluster.backUp(old, [old])).rejects.toThrow("no node gave a backup");
    }));
}

test("an asynchronous leader gives a backup while its followers are down", () =>
  withCluster("leaderFollower", async (cluster) => {
    cluster.options = { config: { mode: "async" } };
    await cluster.create(IDS, keyValue);
    for (const id of "bc") await cluster.stop(id);
    await cluster.nodes.a.put({ key: "day", value: "monday" });
    expect(await readFromBackup(cluster, await cluster.backUp("a"))).toBe("monday");
  }));

test.each(Object.keys(logs) as LogName[])(
  "a backup of %s before the first command leaves a machine of version 2 working",
  (log) =>
    withCluster(log, async (cluster) => {
      const machine = { ...keyValue, version: 2 };
      await cluster.create(IDS, machine);
      await cluster.restore(["x"], machine, await cluster.backUp("a"));
      for (const id of "ax")
        expect(await cluster.nodes[id].put({ key: "k", value: "v" })).toMatchObject({ value: "v" });
    }),
);
