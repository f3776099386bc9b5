// Fragments and joins, against the laws and strategies of
// specs/partitioning/fragmentation/fragmentation.ts and distributed-query.ts. A fragment is the
// subset of a table's rows and columns that one site stores. The laws say that each value is in
// exactly one fragment. A strategy is a way to move rows between sites for a join.
import type { PGlite } from "@electric-sql/pglite";
import { afterAll, beforeAll, expect, test } from "vitest";
import { openTables } from "../../../../impl/services/queries/open-tables.ts";
import { getSiteSchema } from "../../../../impl/services/queries/sites.ts";
import { STRATEGIES } from "../../../../impl/services/queries/strategies.ts";
import { runJoin } from "../../../../specs/partitioning/distributed-query/run-join.ts";
import {
  fragmentOf,
  isComplete,
  isDisjoint,
  isReconstructed,
  type Row,
} from "../../../../specs/partitioning/fragmentation/fragments.ts";
import { createPGlite } from "../../../support/pglite.ts";
import { sampleEvenly } from "../../../support/sample-evenly.ts";

let database: PGlite;
beforeAll(async () => {
  database = await createPGlite();
});
afterAll(() => database.close());

const subsets = <T>(all: readonly T[]): T[][] =>
  all.reduce<T[][]>((sets, one) => sets.flatMap((set) => [set, [...set, one]]), [[]]);
/** An SQL condition. No row has id 0, which only keeps the list from being empty. */
const among = (ids: readonly number[]): string => `id in (${[0, ...ids]})`;

test("a fragmentation is accepted exactly if it obeys the spec's laws, and the sites hold the spec's fragments", async () => {
  const rows = [1, 2].map((id) => ({ id, x: 10 * id, y: 100 * id }));

  // A candidate fragment takes some rows and some columns. Try all sets of up to three.
  const candidates = [[1], [2], [1, 2]].flatMap((ids) =>
    [["x"], ["y"], ["x", "y"]].map((columns) => ({ ids, columns })),
  );
  let accepted = 0;
  for (const chosen of subsets(candidates).filter(({ length }) => length >= 1 && length <= 3)) {
    const expected = chosen.map(({ ids, columns }) =>
      fragmentOf(rows, "id", { columns, where: ({ id }) => ids.includes(Number(id)) }),
    );
    const fragments = chosen.map(({ ids, columns }, i) => ({
      site: `s${i}`,
      where: among(ids),
      columns,
    }));
    const opening = openTables(
      { tables: { t: { columns: { id: "int", x: "int", y: "int" }, key: "id", rows, fragments } } },
      { database },
    );
    if (!isComplete(rows, expected, "id") || !isDisjoint(rows, expected, "id")) {
      await expect(opening).rejects.toThrow(/is in (no fragment|two fragments)/);
      continue;
    }

    // Each site stores its fragment, and a query reassembles the table.
    const tables = await opening;
    for (const [i, { site }] of fragments.entries()) {
      const fragmentTable = `"${getSiteSchema(site)}"."t:${i + 1}"`;
      const stored = await database.query(`select * from ${fragmentTable} order by id`);
      expect(stored.rows).toEqual(expected[i]);
    }
    const read = (await tables.query("select id, x, y from t")).rows.map(
      ([id, x, y]) => ({ id, x, y }) as Row,
    );
    expect(isReconstructed(read, expected, "id")).toBe(true);
    await tables.close();
    accepted++;
  }
  // Whole, by rows, by columns, and four hybrids.
  expect(accepted).toBe(7);
});

test("each strategy returns the orders that it returns in the spec, wherever the rows are", async () => {
  const customers = [1, 2];
  const orders = [1, 2, 3];
  const customerOf = (order: number) => [1, 2, 1][order - 1];

  // The same join for the spec and in SQL: the orders of customer 1.
  const query = {
    customerOf,
    selects: (id: number) => id === 1,
    bits: (id: number) => [id],
    site: (id: number) => id % 2,
  };
  const sql = "select o.id from customers c join orders o on o.customer = c.id where c.wanted";
  const split = (ids: readonly number[]) => [
    { site: "a", where: among(ids) },
    { site: "b", where: `not ${among(ids)}` },
  ];
  const coordinatorSite = 0;
  const unitSizes = { customer: 1, id: 1, order: 1, filter: 1 };
  const ran = new Set<string>();

  // The seed places the customers on sites a and b, and every placement of the orders is tried.
  // "derived" stores each order with its customer.
  for (const customersAtA of sampleEvenly(subsets(customers), 1))
    for (const placed of [...subsets(orders), "derived" as const]) {
      const ordersAtA =
        placed === "derived"
          ? orders.filter((id) => customersAtA.includes(customerOf(id)))
          : placed;
      const sites = [true, false].map((isSiteA) => ({
        customers: customers.filter((id) => customersAtA.includes(id) === isSiteA),
        orders: orders.filter((id) => ordersAtA.includes(id) === isSiteA),
      }));
      const declared = {
        customers: {
          columns: { id: "int", wanted: "boolean" },
          key: "id",
          rows: customers.map((id) => ({ id, wanted: query.selects(id) })),
          fragments: split(customersAtA),
        },
        orders: {
          columns: { id: "int", customer: "int" },
          key: "id",
          rows: orders.map((id) => ({ id, customer: customerOf(id) })),
          fragments:
            placed === "derived" ? { like: "customers", by: "customer" } : split(ordersAtA),
        },
      };
      const tables = await openTables({ tables: declared }, { database });
      for (const { strategy } of (await tables.plan(sql)).strategies) {
        const expected = runJoin(strategy, query, sites, coordinatorSite, unitSizes).orders;
        const { rows } = await tables.query(sql, { strategy });
        expect(rows.flat().sort(), `${strategy}: ${JSON.stringify(sites)}`).toEqual(
          expected.toSorted(),
        );
        ran.add(strategy);
      }
      await tables.close();
    }
  expect(ran).toEqual(new Set(STRATEGIES));
});
