// Makes an operator's slips, in virtual time. test/impl/procedures/slips/ lists them.
import { test } from "vitest";
import { isLarge, listSeeds } from "../../../large.ts";
import { DEPLOYMENTS } from "../../procedures/slips/deployments.ts";
import { runDeployment, runSlip } from "../../procedures/slips/run.ts";
import type { Row } from "../../procedures/slips/slip.ts";
import { SLIPS } from "../../procedures/slips/slips.ts";

const listServices = ({ services }: Row) => (isLarge ? services : services.slice(0, 1));
const getSeed = (row: number): number => 101 * listSeeds(1)[0] + row;

for (const [row, slip] of SLIPS.entries()) {
  const outcome = slip.undetectable ? "loses no earlier write" : "misleads no client";
  for (const service of listServices(slip))
    test(`${service} ${outcome} if ${slip.name}`, () => runSlip(slip, service, getSeed(row)));
}

for (const [row, deployment] of DEPLOYMENTS.entries())
  for (const service of listServices(deployment))
    test(`${service} serves at every node if ${deployment.name}`, () =>
      runDeployment(deployment, service, getSeed(row)));
