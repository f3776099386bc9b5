// The instances of these specs have rings, moves and queries that were picked by hand. This test
// checks all small ones in turn in the long suite, and a seeded sample otherwise.
import { expect, test } from "vitest";
import { instance } from "../../../specs/language/index.ts";
import { consistentHashing } from "../../../specs/partitioning/consistent-hashing/consistent-hashing.ts";
import { distributedQuery } from "../../../specs/partitioning/distributed-query/distributed-query.ts";
import { fragmentedQuery } from "../../../specs/partitioning/distributed-query/fragmented-query.ts";
import {
  type StrategyName,
  strategies,
} from "../../../specs/partitioning/distributed-query/join-strategies.ts";
import {
  type Fragment,
  fragmentation,
} from "../../../specs/partitioning/fragmentation/fragmentation.ts";
import { isLarge, listSeeds } from "../../large.ts";
import { checkQuickly } from "../../support/check-quickly.ts";
import { seededRandom } from "../../support/seeded-random.ts";
import type { AnyInstance } from "../protocol-of.ts";
import { sampleByCost } from "../sample-by-cost.ts";

const SAMPLE_SIZE = 3;

const sample = <T>(all: readonly T[]): readonly T[] =>
  isLarge
    ? sampleByCost(all)
    : listSeeds(SAMPLE_SIZE).map((seed) => all[seededRandom(seed)(all.length)]);

/** Lists all sequences of the given length. */
const listSequences = <T>(values: readonly T[], length: number): T[][] =>
  length === 0
    ? [[]]
    : listSequences(values, length - 1).flatMap((rest) => values.map((value) => [...rest, value]));

const listSubsets = <T>(values: readonly T[]): T[][] =>
  listSequences([false, true], values.length).map((has) => values.filter((_, i) => has[i]));

const expectVerified = async (target: AnyInstance): Promise<void> => {
  expect((await checkQuickly(target)).verdict).toBe("verified");
};

/** The nodes on a ring, in clockwise order. Rings that differ only in names are listed once. */
const rings = [3, 4, 5]
  .flatMap((length) => listSequences([..."ABCD"], length))
  .filter((ring) => ["ABC", "ABCD"].includes([...new Set(ring)].join("")));

// Keys do not affect each other, and every rotation of a ring is listed, so one key is enough.
const ringCases = rings.flatMap((ring) =>
  [1, 2, 3]
    .filter((copies) => copies < new Set(ring).size)
    .map((copies) => ({ ring: ring.join(""), copies })),
);

test.each(sample(ringCases))(
  "consistent hashing is verified on the ring $ring with $copies replicas",
  async ({ ring, copies }) => {
    const members = [...new Set(ring)];
    const positionsOf = (node: string) => [...ring].flatMap((at, i) => (at === node ? [i] : []));
    await expectVerified(
      instance(consistentHashing, {
        positions: Object.fromEntries(members.map((node) => [node, positionsOf(node)])),
        keys: [ring.length],
        copies,
        members,
        joining: members,
        leaving: members,
        failing: copies > 1 ? members : [],
      }),
    );
  },
);

const sites = ["A", "B"];
const rows = ["Ann", "Ben"];
const columns = ["office", "salary"];

/** `placement` names the site of each value, row by row. Each site has one fragment for each row. */
const toFragments = (placement: string): Fragment[] =>
  sites
    .flatMap((site) =>
      rows.map((row, r) => ({
        site,
        rows: [row],
        columns: columns.filter((_, c) => placement[r * columns.length + c] === site),
      })),
    )
    .filter((fragment) => fragment.columns.length > 0);

const placements = listSequences(sites, rows.length * columns.length).map((one) => one.join(""));
const moves = listSequences(placements, 2).filter(([before, after]) => before !== after);

test.each(sample(moves))("fragmentation is verified for a move from %s to %s", (before, after) =>
  expectVerified(
    instance(fragmentation, {
      sites,
      rows,
      columns,
      before: toFragments(before),
      after: toFragments(after),
    }),
  ),
);

const THREE = [1, 2, 3];

const joins = (Object.keys(strategies) as StrategyName[]).flatMap((strategy) =>
  listSequences(THREE, 2)
    .filter(([first, second]) => first <= second)
    .flatMap((orders) => listSubsets(THREE).map((wanted) => ({ strategy, orders, wanted }))),
);

test.each(sample(joins))(
  "the join $strategy is verified for the orders $orders and the customers $wanted",
  (query) =>
    expectVerified(
      instance(distributedQuery, {
        ...query,
        customers: THREE.length,
        derived: query.strategy === "collocated",
      }),
    ),
);

const selections = (["whole", "select", "keys"] as const).flatMap((strategy) =>
  listSubsets(THREE).map((inLondon) => ({ strategy, inLondon })),
);

test.each(sample(selections))(
  "the fragmented query $strategy is verified for the employees $inLondon",
  (query) => expectVerified(instance(fragmentedQuery, { ...query, employees: THREE.length })),
);
