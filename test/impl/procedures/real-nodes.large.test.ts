// Follows the procedures that need TLS or an earlier release, on real sockets and disks.
import { expect, test } from "vitest";
import { listSeeds } from "../../large.ts";
import { listCases, PROCEDURES } from "./procedures.ts";
import { createRealWorld } from "./real-world.ts";
import { runProcedure } from "./run.ts";

const cases = PROCEDURES.filter(({ needsRealNodes }) => needsRealNodes).flatMap(listCases);

for (const { title, service, script } of cases)
  test(`${title} finishes under faults, and keeps the writes that it promises`, async () => {
    const world = createRealWorld();
    await runProcedure(world, service, script, { seed: listSeeds(1)[0], crashAt: "each" });
    expect(world.listDecodingErrors()).toEqual([]);
  });
