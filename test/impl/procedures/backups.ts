// The procedures of docs/how-to/backups.md.
import { cpSync, existsSync } from "node:fs";
import { backup, restore } from "../../../impl/kit/backup.ts";
import { crashRestore } from "./interrupted-restore.ts";
import { POISON, throwingJournal } from "./journal.ts";
import {
  ignoring,
  NODES,
  type Procedure,
  type Script,
  type Step,
  startEach,
  step,
  stopEach,
} from "./procedure.ts";
import { LOGS } from "./services.ts";
import type { Site } from "./site.ts";

const NEW_NODES = ["x", "y", "z"];

const getProtocol = ({ service, flags }: Site) => service.getProtocol?.(flags.a.machine);

const restoreEach = async (site: Site, files: string[], skip: number[] = []): Promise<Step[]> => {
  await site.install(NEW_NODES, { machine: site.flags.a.machine });
  return NEW_NODES.flatMap((id) => [
    step(`restore ${id}`, async () => {
      const file = files.filter((path) => existsSync(path));
      const { machine: _, ...flags } = site.flags[id];
      const restoreNode = () => restore(getProtocol(site), { ...flags, file, skip });
      // By then one node is running, and another has yet to be restored.
      if (id === "y" && !existsSync(site.flags.y.data)) await crashRestore(site, id, restoreNode);
      await restoreNode().catch(ignoring(/is not empty/));
      site.members = NEW_NODES;
    }),
    ...startEach(site, [id]),
  ]);
};

const restoreFromFolders = async (site: Site, ids: string[], skip?: number[]): Promise<Step[]> => {
  const files = ids.map(() => site.createPath());
  const backUp = (id: string, i: number) =>
    step(`back up the folder of ${id}`, () =>
      backup(getProtocol(site), { file: files[i], data: site.flags[id].data }).catch(
        ignoring(/exists|spare/),
      ),
    );
  return [...stopEach(site, ids), ...ids.map(backUp), ...(await restoreEach(site, files, skip))];
};

/** Two of five nodes survive: one that lags, and the leader, which has every write. */
const loseMajority =
  (usesAllSurvivors: boolean): Script =>
  async ({ site, service, begin, lag }) => {
    const ids = [..."abcde"];
    await begin({}, ids);
    const current = service === "database" ? "a" : site.nodes.a.leadership().leader;
    const [behind, ...lost] = ids.filter((id) => id !== current);
    await lag(behind);
    // The database's shards have different leaders, so its last writes may miss both survivors.
    const reached = new Map(site.acknowledged);
    if (service === "database") await site.world.sleep(50);
    await site.crash(...lost);
    if (service === "database") site.acknowledged = reached;
    if (!usesAllSurvivors) await site.crash(current);
    return restoreFromFolders(site, usesAllSurvivors ? [behind, current] : [behind]);
  };

/** Sends the command that throws, and returns the error of the first node that it stops. */
export const sendPoison = async (site: Site): Promise<Error> => {
  site.expectedFailure = new RegExp(POISON);
  site.nodes.a.put({ key: POISON, value: "" }).catch(() => undefined);
  return Promise.race(NODES.map((id) => site.nodes[id].ended));
};

export const backupProcedures: readonly Procedure[] = [
  {
    name: "Back up and restore",
    page: "how-to/backups.md#restore",
    assumes: "All nodes are restored from the same file, and clients no longer reach the old ones.",
    loses: "writes after the backup began",
    services: [...LOGS, "database"],
    script: async ({ site, begin }) => {
      await begin();
      const file = site.createPath();
      let saved = site.acknowledged;
      const backUp = async () => {
        if (existsSync(file)) return;
        saved = new Map(site.acknowledged);
        await backup(getProtocol(site), { file, at: NODES.map((id) => site.addressOf(id)) });
      };
      return [
        { name: "back up", isCommand: true, run: backUp },
        step("stop the old nodes", async () => {
          await site.stop(...NODES);
          site.acknowledged = saved;
        }),
        ...(await restoreEach(site, [file])),
      ];
    },
  },
  {
    name: "Recover from a lost majority",
    page: "how-to/backups.md#recover-from-a-lost-majority",
    assumes: "The survivors are stopped first, and each restore gets the backups of all of them.",
    loses: "writes that reached only the lost disks",
    services: [...LOGS, "database"],
    script: loseMajority(true),
    mistakes: { "only one survivor is backed up": loseMajority(false) },
  },
  {
    name: "Skip a command that throws",
    page: "how-to/backups.md#skip-a-command-that-throws",
    assumes: "Each restore gets the backups of all nodes, and the same `--skip`.",
    services: LOGS.filter((log) => log !== "primary-backup"),
    script: async ({ site, begin, lag }) => {
      await begin({ machine: throwingJournal });
      await lag("c");
      const { message } = await sendPoison(site);
      return restoreFromFolders(site, NODES, [Number(/in entry (\d+)/.exec(message)?.[1])]);
    },
  },
  {
    name: "Copy data folders",
    page: "how-to/backups.md#copy-data-folders",
    assumes: "All nodes are stopped before the first copy, and all copies are put back together.",
    loses: "writes after the copy",
    services: ["quorum-store", "cas-paxos", "multi-leader", "hash-partitioning"],
    script: async ({ site, begin }) => {
      await begin();
      const copies: Record<string, string> = {};
      let saved = site.acknowledged;
      return [
        ...stopEach(site),
        step("copy the folders", () => {
          saved = new Map(site.acknowledged);
          for (const id of NODES) {
            copies[id] = site.createPath();
            cpSync(site.flags[id].data, copies[id], { recursive: true });
          }
        }),
        step("start all nodes", () => Promise.all(NODES.map((id) => site.start(id)))),
        step("stop all nodes, and put the copies back", async () => {
          await site.stop(...NODES);
          site.acknowledged = saved;
          for (const id of NODES) site.flags[id] = { ...site.flags[id], data: copies[id] };
        }),
        ...startEach(site),
      ];
    },
  },
];
