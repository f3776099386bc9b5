// The rebuild of a RAID array.
import assert from "node:assert/strict";
import type { RaidLevel } from "../../../impl/storage/raid/raid-format.ts";
import { type Procedure, type Script, step } from "./procedure.ts";
import { FILES } from "./raid-service.ts";
import type { Site } from "./site.ts";

const rebuildUnderWrites = async (site: Site): Promise<void> => {
  const { raid } = site.nodes.a;
  const keepWriting = async () => {
    while (raid.lost !== undefined && site.nodes.a?.raid === raid) await site.write("a");
  };
  await Promise.all([raid.rebuild(), keepWriting()]);
};

/** The power fails at the first write or sync, then at the second, until a rebuild gets through. */
const rebuildThroughPowerFailures = async (site: Site): Promise<void> => {
  for (let calls = 0; site.nodes.a.raid.lost !== undefined; calls++) {
    const { disks } = site.nodes.a;
    disks.dieAt = disks.calls + calls;
    await Promise.race([disks.died, rebuildUnderWrites(site)]);
    await site.start("a");
    await site.read("a");
  }
};

const loseDisk = async (site: Site, path: string): Promise<void> => {
  // An operator who starts over may find that another disk is still lost.
  if (site.nodes.a.raid.lost !== path) await rebuildUnderWrites(site);
  site.nodes.a.disks.files.delete(path);
  await site.start("a");
  assert.equal(site.nodes.a.raid.lost, path);
};

/** Each disk is rebuilt from those that were rebuilt before it, which also tests their parity. */
const rebuildEachDisk =
  (level: RaidLevel): Script =>
  async ({ site, begin }) => {
    await begin({ config: { level } }, ["a"]);
    return FILES.disks
      .toReversed()
      .flatMap((path) => [
        step(`lose ${path}`, () => loseDisk(site, path)),
        step(`rebuild ${path}`, () => rebuildThroughPowerFailures(site)),
      ]);
  };

export const raidProcedure: Procedure = {
  name: "Rebuild a disk of a RAID",
  page: "reference/storage.md#store-blocks-on-several-disks-createraid",
  assumes: "The journal and all other disks are intact.",
  services: ["createRaid"],
  script: {
    "level 1": rebuildEachDisk(1),
    "level 4": rebuildEachDisk(4),
    "level 5": rebuildEachDisk(5),
  },
};
