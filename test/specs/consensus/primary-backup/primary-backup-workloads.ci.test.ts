// The instances of primary-backup give each client a fixed list of operations. The long suite
// checks in turn all such lists with three operations in total, which is one more client and one
// more operation than the instance `suspicious` has. A run may stop anywhere, so shorter lists are
// covered too.
import { expect, test } from "vitest";
import { primaryBackup } from "../../../../specs/consensus/primary-backup/primary-backup-faults.ts";
import { instance } from "../../../../specs/language/index.ts";
import { isLarge, listSeeds } from "../../../large.ts";
import { checkQuickly } from "../../../support/check-quickly.ts";
import { sampleEvenly } from "../../../support/sample-evenly.ts";

const KINDS = ["write", "read"] as const;

const workloads = KINDS.flatMap((a) =>
  KINDS.flatMap((b) =>
    KINDS.flatMap((c) => [
      [[a, b, c]],
      [[a, b], [c]],
      // The order of the clients does not matter.
      ...(a <= b && b <= c ? [[[a], [b], [c]]] : []),
    ]),
  ),
);

// Neighbors in the list are alike, so the sample steps through it by a number coprime to its length.
const sample = listSeeds(2).map((seed) => workloads[(7 * (seed + 1)) % workloads.length]);
const selected = isLarge ? sampleEvenly(workloads, 1) : sample;

test.for(selected.map((clients) => ({ clients, title: JSON.stringify(clients) })))(
  "primary-backup is linearizable, and refines the replicated log, for the clients $title",
  async ({ clients }) => {
    const constants = { servers: 3, clients, views: isLarge ? 3 : 2, refines: true };
    expect(await checkQuickly(instance(primaryBackup, constants))).toMatchObject({
      verdict: "verified",
    });
  },
);
