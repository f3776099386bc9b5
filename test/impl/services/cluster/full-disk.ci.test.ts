// A node whose disk fills up during a checkpoint, in virtual time.
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { type Cluster, withCluster } from "./cluster.ts";
import { eventually, sleep } from "./virtual-clock.ts";
import { diskLimit } from "./virtual-disk.ts";

const MIB = 2 ** 20;
const KEYS = 20;
const value = "x".repeat(100_000);

const measureFolder = (folder: string): number =>
  readdirSync(folder).reduce((sum, name) => sum + statSync(join(folder, name)).size, 0);

/** Fills a store, and limits the disk in the middle of a checkpoint. */
const fillDisk = async (cluster: Cluster, isReported: boolean) => {
  onTestFinished(() => void (diskLimit.freeBytes = undefined));
  await cluster.create(["a"], keyValue);
  const disk = {
    size: Number.POSITIVE_INFINITY,
    used: () => measureFolder(cluster.installed.a.options.data),
  };
  Object.assign(diskLimit, { freeBytes: () => disk.size - disk.used(), isReported });
  for (let i = 0; cluster.failures.length === 0; i++) {
    await cluster.nodes.a.put({ key: `k${i % KEYS}`, value }).catch(() => sleep(100));
    if (i >= KEYS && cluster.nodes.a.node.state.streaming?.size > 500_000)
      disk.size = Math.min(disk.size, disk.used());
  }
  return disk;
};

/** Returns the failure of this start, if there is one. */
const restart = async (cluster: Cluster): Promise<string | undefined> => {
  cluster.failures.length = 0;
  await cluster.start("a");
  await sleep(3_000);
  return cluster.failures.pop();
};

test("restarts on a full disk use no further space, and name an amount that suffices", () =>
  withCluster("raft", async (cluster) => {
    const disk = await fillDisk(cluster, true);
    const neededMiB = Number(
      /needs (\d+) MiB of free space, and has 0/.exec(cluster.failures[0])?.[1],
    );
    const full = disk.used();
    disk.size = full + MIB;
    for (let i = 0; i < 3; i++) {
      expect(await restart(cluster)).toMatch(/too full\. .* needs 5 MiB of free space/);
      expect(disk.used()).toBeLessThan(full + 100_000);
    }
    disk.size = full + neededMiB * MIB;
    expect(await restart(cluster)).toBeUndefined();
    expect(cluster.nodes.a.node.state.discarded).toBeGreaterThan(0);
    expect((await cluster.nodes.a.list()).keys).toHaveLength(KEYS);
  }));

test("a start frees what an interrupted checkpoint wrote", () =>
  withCluster("raft", async (cluster) => {
    const disk = await fillDisk(cluster, false);
    const full = disk.used();
    disk.size = Number.POSITIVE_INFINITY;
    cluster.failures.length = 0;
    await cluster.start("a");
    expect(disk.used()).toBeLessThan(full - 200_000);
    await eventually(async () => expect((await cluster.nodes.a.list()).keys).toHaveLength(KEYS));
  }));

test("a node without a leader writes no checkpoint, which would copy its whole log", () =>
  withCluster("raft", async (cluster) => {
    await cluster.create([..."ab"], keyValue);
    for (let i = 0; i < 4; i++) await cluster.nodes.a.put({ key: "k", value });
    await cluster.stopAll();
    const before = measureFolder(cluster.installed.a.options.data);
    await restart(cluster);
    await cluster.stop("a");
    expect(measureFolder(cluster.installed.a.options.data)).toBeLessThan(before + 10_000);
  }));
