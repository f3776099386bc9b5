// Upgrades a Raft cluster from the previous release under load, as docs/how-to/upgrade.md describes.
// That release is built from the repository's history, so a shallow clone cannot run this.
import { execFileSync } from "node:child_process";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { raft } from "../../../impl/consensus/raft/raft.ts";
import { connect } from "../../../impl/kit/client.ts";
import { formatAddress } from "../../../impl/runtime/tcp/address.ts";
import { keyValue } from "../../../impl/services/key-value/key-value.ts";
import { top } from "../../build.setup.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { until } from "../../support/until.ts";
import { runCommand } from "./quorate-run.ts";
import { type RaftCluster, startClients, startRaftCluster } from "./raft-cluster.ts";

const PREVIOUS_RELEASE = "1d859d69";
const NODES = ["a", "b", "c"];

/** Together these are large enough for snapshots to be streamed. */
const LARGE_KEYS = ["l1", "l2", "l3", "l4", "l5", "l6"];
const largeValue = (key: string) => key.padEnd(400_000, "x");

/** Compiles a commit against today's dependencies, and returns the path of its command. */
const buildRelease = (commit: string): string => {
  const folder = temporaryFolder();
  const archive = join(folder, "release.tar");
  execFileSync("git", ["archive", "--output", archive, commit], { cwd: top });
  execFileSync("tar", ["-xf", archive], { cwd: folder });
  symlinkSync(join(top, "node_modules"), join(folder, "node_modules"));
  const tsc = join(top, "node_modules/typescript/bin/tsc");
  const flags = ["--project", "tsconfig.build.json", "--noCheck", "--declaration", "false"];
  execFileSync(process.execPath, [tsc, ...flags], { cwd: folder });
  return join(folder, "dist/checker/cli/main.js");
};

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
  const cluster = await startRaftCluster(NODES, NODES.length, buildRelease(PREVIOUS_RELEASE));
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
