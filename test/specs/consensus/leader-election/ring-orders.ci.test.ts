// The ring election works however the ids are arranged on the ring.
import { expect, test } from "vitest";
import { ringElection } from "../../../../specs/consensus/leader-election/ring.ts";
import { instance } from "../../../../specs/language/index.ts";
import { isLarge, listSeeds } from "../../../large.ts";
import { checkQuickly } from "../../../support/check-quickly.ts";
import { sampleEvenly } from "../../../support/sample-evenly.ts";

const listPermutations = (size: number): number[][] =>
  size === 0
    ? [[]]
    : listPermutations(size - 1).flatMap((rest) =>
        Array.from({ length: size }, (_, at) => rest.toSpliced(at, 0, size)),
      );

/** A rotation gives the same ring, so the highest id always comes first. */
const listRings = (size: number): number[][] =>
  listPermutations(size - 1).map((rest) => [size, ...rest]);

const rings = [2, 3, 4, 5].flatMap(listRings);
const sample = listSeeds(2).map((seed) => rings.at(-1 - (seed % rings.length))!);

test.each((isLarge ? sampleEvenly(rings, 11) : sample).map((order) => ({ order })))(
  "the ring $order elects its highest node",
  async ({ order }) => {
    const { verdict } = await checkQuickly(instance(ringElection, { algorithm: "ring", order }));
    expect(verdict).toBe("verified");
  },
);
