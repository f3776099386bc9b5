// Follows the procedures that need TLS or an earlier release, on real sockets and disks.
import { setTimeout as sleep } from "node:timers/promises";
import { onTestFailed, test } from "vitest";
import { findFreeAddress } from "../../../checker/testing/protocol/free-address.ts";
import { formatAddress } from "../../../impl/runtime/tcp/address.ts";
import { listSeeds } from "../../large.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { listCases, PROCEDURES } from "./procedures.ts";
import { runProcedure } from "./run.ts";
import type { World } from "./site.ts";

const cases = PROCEDURES.filter(({ needsRealNodes }) => needsRealNodes).flatMap(listCases);

for (const { title, service, script } of cases)
  test(`${title} finishes under faults, and keeps the writes that it promises`, async () => {
    const lines: string[] = [];
    onTestFailed(() => console.error(lines.slice(-200).join("\n")));
    const world: World = {
      folder: temporaryFolder(),
      sleep,
      createAddress: async () => formatAddress(await findFreeAddress()),
      note: (line) => lines.push(line),
    };
    await runProcedure(world, service, script, { seed: listSeeds(1)[0], crashAt: "each" });
  });
