// Makes an operator's slips, in virtual time. test/impl/procedures/slips/ lists them.
import { test } from "vitest";
import { isLarge, listSeeds, seedCount } from "../../../large.ts";
import { DEPLOYMENTS } from "../../procedures/slips/deployments.ts";
import { runDeployment, runSlip } from "../../procedures/slips/run.ts";
import type { Column } from "../../procedures/slips/services.ts";
import type { Row } from "../../procedures/slips/slip.ts";
import { SLIPS } from "../../procedures/slips/slips.ts";

/** CI also runs the cells that have failed in the long suite, with the seed of each failure. */
const FAILED_SEEDS: Readonly<Record<string, readonly number[]>> = {
  "database: a joining node lists only one member": [221, 322, 524, 2102940],
  "database: two folders are empty while the third node runs": [420, 521],
  "database: two nodes swap folders": [229],
  "primary-backup: a node starts on an old copy of its folder": [2102953],
};

/** `SEED_FACTOR=10` gives each cell of the long suite ten seeds. */
const listCellSeeds = ({ name, services }: Row, index: number, service: Column): number[] => {
  const usual = listSeeds(seedCount(1)).map((seed) => 101 * seed + index);
  if (isLarge) return usual;
  return [
    ...(service === services[0] ? usual : []),
    ...(FAILED_SEEDS[`${service}: ${name}`] ?? []),
  ];
};

const testRow = (
  row: Row,
  index: number,
  outcome: string,
  run: (service: Column, seed: number) => Promise<void>,
) => {
  for (const service of row.services)
    for (const seed of listCellSeeds(row, index, service))
      test(`${service} ${outcome} if ${row.name} (seed ${seed})`, () => run(service, seed));
};

for (const [index, slip] of SLIPS.entries()) {
  const outcome = slip.undetectable ? "loses no earlier write" : "misleads no client";
  testRow(slip, index, outcome, (service, seed) => runSlip(slip, service, seed));
}

for (const [index, deployment] of DEPLOYMENTS.entries())
  testRow(deployment, index, "serves at every node", (service, seed) =>
    runDeployment(deployment, service, seed),
  );
