// Upgrades running clusters and rolls them back, in an order that makes each release lead the other.
// The procedure "Upgrade Quorate" adds crashes, but leaves it to chance who leads.
import assert from "node:assert/strict";
import { expect, test } from "vitest";
import * as locks from "../../../../impl/entries/lock-service.ts";
import { isLarge } from "../../../large.ts";
import { until } from "../../../support/until.ts";
import { NODES, type Script } from "../../procedures/procedure.ts";
import { createRealWorld } from "../../procedures/real-world.ts";
import { runProcedure } from "../../procedures/run.ts";
import { LOGS, type ServiceName } from "../../procedures/services.ts";
import type { Site } from "../../procedures/site.ts";
import { importRelease, type Placement, startMixedCluster } from "../rolling-upgrade.ts";

const SERVICES: readonly ServiceName[] = isLarge
  ? [...LOGS, "database", "quorum-store", "two-phase-commit"]
  : ["leader-follower"];

/** Node a coordinates two-phase commit, and stands in where a service has no single leader. */
const findLeader = async (site: Site, service: ServiceName): Promise<string> => {
  if (!LOGS.some((log) => log === service)) return "a";
  let leader: string | undefined;
  await site.until(async () => {
    const statuses = await Promise.all(NODES.map((id) => site.nodes[id].status()));
    leader = NODES.find((_, i) => ["leader", "primary"].includes(statuses[i].role));
    return leader !== undefined;
  });
  return leader as string;
};

/** Each running node must take a write, and return all acknowledged ones. */
const expectAllServing = async (site: Site): Promise<void> => {
  for (const id of Object.keys(site.nodes)) await site.until(() => site.write(id));
  if (site.service.mayBeStale) return;
  for (const id of Object.keys(site.nodes)) await site.until(() => site.read(id));
};

/** Keeps a node down until the others serve without it. It then returns as a follower. */
const failOver = async (site: Site, service: ServiceName, id: string): Promise<void> => {
  await site.crash(id);
  const [survivor] = Object.values(site.nodes);
  if (service === "leader-follower")
    await site.until(async () => assert.equal((await survivor.promote()).type, "leader"));
  // Two-phase commit needs all of its nodes.
  if (service !== "two-phase-commit") await expectAllServing(site);
  await site.start(id);
  await expectAllServing(site);
};

/** A store of 0.13.0 does not recognize the names of work that this release has prepared. */
const finishPreparedWork = async (site: Site): Promise<void> => {
  site.isWriting = false;
  await site.until(() => site.write("a"));
  await site.until(() => site.read("a"));
};

/** Restarts all nodes with another release, or without one with the current code. */
const changeRelease = async (site: Site, service: ServiceName, release?: object): Promise<void> => {
  const restart = async (id: string): Promise<void> => {
    site.world.note(`OPERATOR: ${release ? "roll back" : "upgrade"} ${id}`);
    if (release && service === "two-phase-commit") await finishPreparedWork(site);
    await site.start(id, { release });
    site.isWriting = true;
    await expectAllServing(site);
  };
  const leader = await findLeader(site, service);
  await restart(leader);
  await failOver(site, service, leader);
  // The leader is now a node that has yet to change. It goes last, after a second failover.
  const successor = await findLeader(site, service);
  const last = successor === leader ? NODES.findLast((id) => id !== leader)! : successor;
  for (const id of NODES) if (id !== leader && id !== last) await restart(id);
  await failOver(site, service, last);
  await restart(last);
};

test.each(SERVICES)(
  "%s keeps serving from the previous release and back, with the leader first and failovers halfway",
  async (service) => {
    const release = await importRelease<object>(service);
    const script: Script = async ({ site, begin }) => {
      // A failover waits this long for the node that is down.
      const config = { patience: [300, 450] };
      await begin({ release, ...(service === "leader-follower" && { config }) });
      await changeRelease(site, service);
      await changeRelease(site, service, release);
      return [];
    };
    const world = createRealWorld();
    await runProcedure(world, service, script, { seed: 0, crashAt: "none" });
    expect(world.listDecodingErrors()).toEqual([]);
  },
);

test("tokens rise through every node of a mixed lock service, whichever release leads", async () => {
  const startWith =
    ({ start, raft, lockService }: typeof locks) =>
    (options: Placement) =>
      start(raft(lockService), { ...options, timeoutMs: 60_000 });
  const { nodes, restart } = await startMixedCluster(
    startWith(await importRelease("lock-service")),
  );
  await restart("a", startWith(locks));
  let token = 0;
  for (const leader of ["a", "b"]) {
    await until(`${leader} leads`, async () => {
      // The transfer is refused until the leader has heard from the restarted node.
      const result = await nodes[leader]["transfer-leadership"]({ to: leader }).catch(() => null);
      return result?.type === "leader";
    });
    for (const id of NODES) {
      const granted = await nodes[id].acquire({ name: `${leader}${id}` });
      expect(granted).toMatchObject({ type: "granted", token: ++token });
    }
  }
});
