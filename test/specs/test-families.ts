// The sweep of the catalogue. It checks each instance with all audits, and each mutant against all
// properties. `.ci/release` checks them all, and `.ci/full` only the day's share. To check a whole
// protocol:
//
//   SEED_FACTOR=30 npm run conformance -- catalogue-sweep -t raft-disk/
import { join } from "node:path";
import { describe } from "vitest";
import { catalogue } from "../../specs/index.ts";
import { findEntry, hashCode } from "../record/spec-sources.ts";
import { estimateCost, listGroups, testGroup } from "./instance-groups.ts";
import { describeResumable } from "./resumable-suite.ts";
import { sampleByCost } from "./sample-by-cost.ts";

/** Set by `.ci/release`, to a folder that gets a file for each instance that has passed. */
const progressFolder = process.env.SWEEP_PROGRESS;

const testWholeProtocol = (exported: Record<string, unknown>, folder: string): void => {
  const hash = hashCode(findEntry(exported));
  // Instances that are only the base of a mutant may share a name, so the position tells them apart.
  for (const [index, group] of listGroups(exported).entries()) {
    const { target } = group.instance;
    const markerFile = join(folder, `${encodeURIComponent(target)}-${index}-${hash}`);
    describeResumable(target, markerFile, () => testGroup(group));
  }
};

/** Declares the tests for the instances and mutants of the selected families. */
export const testFamilies = async (isSelected: (family: string) => boolean): Promise<void> => {
  const protocols = catalogue.filter(({ family }) => isSelected(family));
  const modules = await Promise.all(protocols.map(({ load }) => load()));
  if (progressFolder !== undefined) {
    for (const exported of modules) testWholeProtocol(exported, progressFolder);
    return;
  }
  for (const group of sampleByCost(modules.flatMap(listGroups), estimateCost))
    describe(group.instance.target, () => testGroup(group));
};
