// `runJoin(strategy, query, sites, coordinator, sizes)` joins customers with their orders across
// sites. It counts the bytes that are first `exchanged` between sites, and then `returned` to the
// coordinating site. In the fixture, site 0 has the customers and site 1 the orders.
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  join,
  type Part,
  type Query,
  type StrategyName,
  strategies,
} from "../../../../specs/partitioning/distributed-query/join-strategies.ts";
import { runJoin } from "../../../../specs/partitioning/distributed-query/run-join.ts";
import { MB, query, sites, sizes, upTo } from "./customers-and-orders.ts";

const CUSTOMERS_SITE = 0;
const ORDERS_SITE = 1;
const names = Object.keys(strategies) as StrategyName[];

describe("for any number of sites and any placement of rows", () => {
  test.each(names.filter((name) => name !== "collocated"))(
    "%s returns the same rows as a local join",
    (name) => {
      fc.assert(
        fc.property(
          // The number of sites, the customers as [site, is selected], and the orders as [site,
          // customer].
          fc.integer({ min: 1, max: 5 }),
          fc.array(fc.tuple(fc.nat(4), fc.boolean()), { maxLength: 12 }),
          fc.array(fc.tuple(fc.nat(4), fc.nat(14)), { maxLength: 30 }),
          (siteCount, customers, orders) => {
            const query: Query = {
              customerOf: (order) => orders[order][1],
              selects: (customer) => customers[customer][1],
              // Two arbitrary hash functions for the Bloom filter, with many collisions.
              bits: (customer) => [customer % 3, 3 + (customer % 2)],
              site: (customer) => customer % siteCount,
            };
            const rowsAt = (site: number, placed: readonly (readonly [number, unknown])[]) =>
              upTo(placed.length).filter((row) => placed[row][0] % siteCount === site);
            const sites: readonly Part[] = upTo(siteCount).map((site) => ({
              customers: rowsAt(site, customers),
              orders: rowsAt(site, orders),
            }));
            const localJoin = join(query, {
              customers: upTo(customers.length),
              orders: upTo(orders.length),
            });
            const coordinator = 0;
            const distributed = runJoin(name, query, sites, coordinator, sizes);
            expect(distributed.orders.toSorted((a, b) => a - b)).toEqual(localJoin.orders);
          },
        ),
      );
    },
  );
});

describe("joining 20 MB of local customers with 5,000 MB of remote orders", () => {
  test.each([
    ["ship-whole", 0, 5_000],
    ["push-down", 0, 5_000],
    ["semi-join", 1.6, 250],
    ["bloom", 0.4, 256.5],
    ["broadcast", 20, 270],
    ["hash-partitioned", 2_510, 135],
  ] as const)("%s: %d MB are exchanged, and %d MB returned", (name, exchanged, returned) => {
    const run = runJoin(name, query, sites, CUSTOMERS_SITE, sizes);

    // Every strategy finds the same number of matching orders.
    expect(run.orders).toHaveLength(2_500);
    expect([run.exchanged / MB, run.returned / MB]).toEqual([exchanged, returned]);
  });

  test("only the customers are sent if the query runs at the orders' site", () => {
    expect(runJoin("ship-whole", query, sites, ORDERS_SITE, sizes).returned).toBe(20 * MB);
  });

  test("projecting a tenth of each row sends a tenth with push-down, but everything with ship-whole", () => {
    const narrow = { ...sizes, projected: 0.1 };
    expect(runJoin("push-down", query, sites, CUSTOMERS_SITE, narrow).returned / MB).toBeCloseTo(
      500,
    );
    expect(runJoin("ship-whole", query, sites, CUSTOMERS_SITE, narrow).returned / MB).toBe(5_000);
  });
});
