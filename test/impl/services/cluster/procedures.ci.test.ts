// Follows the manual's procedures under faults, in virtual time. test/impl/procedures/ lists them.
import { expect, test } from "vitest";
import { isLarge, listSeeds } from "../../../large.ts";
import { sampleEvenly } from "../../../support/sample-evenly.ts";
import type { Script } from "../../procedures/procedure.ts";
import { listCases, PROCEDURES } from "../../procedures/procedures.ts";
import { type Faults, runProcedure } from "../../procedures/run.ts";
import type { ServiceName } from "../../procedures/services.ts";
import type { World } from "../../procedures/site.ts";
import { type Cluster, withCluster } from "./cluster.ts";
import { sleep } from "./virtual-clock.ts";
import { linkFaults, nodesByAddress } from "./virtual-network.ts";

const createWorld = (cluster: Cluster): World => {
  let addresses = 0;
  /** A node may crash while it lags, so its cuts can overlap. */
  const cuts: Record<string, number> = {};
  return {
    folder: cluster.folder,
    sleep,
    createAddress: async () => `host${++addresses}:7000`,
    place: (id, address) => nodesByAddress.set(address, id),
    cut: (id) => {
      cuts[id] = (cuts[id] ?? 0) + 1;
      linkFaults.set(id, "cut");
      return () => --cuts[id] === 0 && linkFaults.delete(id);
    },
    note: (line) => cluster.note(line),
  };
};

const run = async (service: ServiceName, script: Script, faults: Faults): Promise<number> => {
  let steps = 0;
  const body = async (cluster: Cluster) => {
    steps = await runProcedure(createWorld(cluster), service, script, faults);
  };
  await withCluster("raft", body, faults.seed);
  return steps;
};

for (const [row, procedure] of PROCEDURES.entries()) {
  if (procedure.needsRealNodes) continue;
  const services = isLarge ? procedure.services : procedure.services.slice(0, 1);
  for (const [i, { title, service, script }] of listCases({ ...procedure, services }).entries())
    test(`${title} finishes under faults, and keeps the writes that it promises`, async () => {
      const seed = 101 * listSeeds(1)[0] + row + i;
      const steps = await run(service, script, { seed, crashAt: "each" });
      for (const crashAt of isLarge ? sampleEvenly([...Array(steps).keys()], 1) : [])
        await run(service, script, { seed: seed + crashAt + 1, crashAt });
    });

  for (const [mistake, script] of Object.entries(procedure.mistakes ?? {}))
    test(`${procedure.name} loses a write if ${mistake}`, async () => {
      const tryEachLaggard = async () => {
        for (let seed = 0; seed < 12; seed++)
          await run(procedure.services[0], script, { seed, crashAt: "none" });
      };
      await expect(tryEachLaggard()).rejects.toThrow("misses acknowledged writes");
    });
}
