// The procedures that restart nodes with other settings.
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { importRelease } from "../processes/rolling-upgrade.ts";
import { createAuthority } from "../runtime/tcp/certificates.ts";
import {
  NODES,
  type Procedure,
  restartEach,
  type Script,
  type Step,
  startEach,
  step,
  stopEach,
} from "./procedure.ts";
import { LOGS } from "./services.ts";
import type { Site } from "./site.ts";

interface Quorums {
  readonly read: number;
  readonly write: number;
}

const listStatuses = (site: Site) =>
  Promise.all(site.members.map(async (id) => (await site.nodes[id].status()).also));

const changeQuorums =
  (from: Quorums, to: Quorums): Script =>
  async ({ site, begin }) => {
    await begin({ config: from });
    const raised = { read: Math.max(from.read, to.read), write: Math.max(from.write, to.write) };
    return [
      ...startEach(site, NODES, { config: raised }),
      ...startEach(site),
      step("wait until all have caught up", () =>
        site.until(async () =>
          (await listStatuses(site)).every(
            (also) => also["catching up with"] === 0 && !("blocked keys" in also),
          ),
        ),
      ),
      ...startEach(site, NODES, { config: to }),
    ];
  };

const waitForOneMode = (site: Site): Step =>
  step("wait for one leader, and no earlier modes", () =>
    site.until(async () => {
      const statuses = await listStatuses(site);
      return statuses.every(
        (also) =>
          also.leader !== "none" &&
          also.committed > 0 &&
          also.epoch === statuses[0].epoch &&
          !("earlier modes" in also),
      );
    }),
  );

/** The followers stop first, so they lag. They also start first, and a monitor tries to promote them. */
const switchMode = (site: Site, mode: string): Step[] => {
  const ids = site.members.toReversed();
  const startAndPromote = (id: string) =>
    step(`start ${id}, and promote it`, async () => {
      await site.start(id, { config: { mode }, release: undefined });
      await site.until(() => site.nodes[id].promote());
    });
  return [...stopEach(site, ids), ...ids.map(startAndPromote), waitForOneMode(site)];
};

/** Stops all nodes, and starts one. A monitor keeps promoting it, so its epoch becomes the highest. */
const leadAlone = async (site: Site, id: string, mode: string): Promise<void> => {
  await site.stop(...NODES);
  await site.start(id, { config: { mode } });
  for (let i = 0; i < 4; i++) await site.nodes[id].promote();
};

const changeMode =
  (from: string, to: string, ids = NODES): Script =>
  async ({ site, begin }) => {
    await begin({ config: { mode: from } }, ids);
    await waitForOneMode(site).run();
    return switchMode(site, to);
  };

const upgradeToSync: Script = async ({ site, service, begin }) => {
  await begin({ release: await importRelease(service) });
  return switchMode(site, "sync");
};

export const settingProcedures: readonly Procedure[] = [
  {
    name: "Restart the nodes",
    page: "how-to/operations.md#run-a-node-with-systemd",
    assumes: "Each node keeps its folder.",
    services: [...LOGS, "database", "quorum-store", "two-phase-commit"],
    script: async ({ site, begin }) => {
      await begin();
      return restartEach(site);
    },
  },
  {
    name: "Change the quorums",
    page: "reference/services/quorum-store.md#change-the-quorums",
    assumes: "No value is lowered until all nodes have the raised ones, and have caught up.",
    services: ["quorum-store"],
    script: {
      "to smaller reads": changeQuorums({ read: 2, write: 2 }, { read: 1, write: 3 }),
      "to smaller writes": changeQuorums({ read: 1, write: 3 }, { read: 3, write: 1 }),
    },
    mistakes: {
      "nodes that have not saved their quorums get the new values at once": async ({
        site,
        begin,
      }) => {
        await begin();
        for (const id of NODES) rmSync(join(site.flags[id].data, ".quorums.json"));
        const ids = NODES.toReversed();
        return [...stopEach(site, ids), ...startEach(site, ids, { config: { read: 1, write: 3 } })];
      },
    },
  },
  {
    name: "Change the mode",
    page: "reference/services/replication.md#change-the-mode",
    assumes: "Every node has followed a leader in the old mode, and all stop before any starts.",
    loses: "with `async`, writes that a promoted node lacks",
    services: ["leader-follower"],
    script: {
      "from semi-sync to sync": changeMode("semi-sync", "sync"),
      "from sync to semi-sync": changeMode("sync", "semi-sync"),
      "from semi-sync to a majority of five": changeMode("semi-sync", "majority", [..."abcde"]),
    },
    mistakes: {
      "a node was down for all of the old mode": async ({ site, begin }) => {
        await begin({ config: { mode: "sync" } });
        await site.stop(...NODES);
        for (const id of ["b", "a"]) await site.start(id, { config: { mode: "semi-sync" } });
        await site.until(() => site.write("a"));
        await leadAlone(site, "c", "sync");
        return startEach(site, ["b", "a"], { config: { mode: "sync" } });
      },
      "a node that led alone in async misses the change": async ({ site, begin }) => {
        await begin({ config: { mode: "async" } });
        site.isWriting = false;
        await leadAlone(site, "c", "async");
        await site.stop("c");
        // Only the writes of the new mode are promised to survive.
        site.acknowledged = new Map();
        const config = { mode: "majority" };
        for (const id of ["b", "a"]) await site.start(id, { config });
        await site.until(() => site.write("a"));
        await site.stop(...NODES);
        return startEach(site, NODES.toReversed(), { config });
      },
    },
  },
  {
    name: "Change the mode while upgrading",
    page: "reference/services/replication.md#change-the-mode",
    assumes:
      "As above, and the change is not from `semi-sync` to a `majority` of five or more nodes.",
    loses: "with `async`, writes that a promoted node lacks",
    services: ["leader-follower"],
    needsRealNodes: true,
    script: upgradeToSync,
  },
  {
    name: "Renew or withdraw certificates",
    page: "how-to/operations.md#withdraw-a-certificate",
    assumes: "All nodes have finished a step before any takes the next.",
    services: ["raft"],
    needsRealNodes: true,
    script: async ({ site, begin }) => {
      const [old, renewed] = [createAuthority(), createAuthority()];
      const ca = [old, renewed].map(({ issue }) => readFileSync(issue("x").ca, "utf8")).join("");
      const shared = { ...old.issue("node", { units: [] }), requireRoles: false };
      const own = Object.fromEntries(NODES.map((id) => [id, renewed.issue(id)]));
      await begin({ tls: shared });
      const stages = [
        () => ({ ...shared, ca }),
        (id: string) => ({ ...own[id], ca, requireRoles: false }),
        (id: string) => own[id],
      ];
      return stages.flatMap((tlsOf) =>
        NODES.flatMap((id) => restartEach(site, [id], { tls: tlsOf(id) })),
      );
    },
  },
];
