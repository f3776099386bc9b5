// Compares a join at three sites with specs/partitioning/distributed-query/join-strategies.ts.
import type { PGlite } from "@electric-sql/pglite";
import { expect } from "vitest";
import { formatHash } from "../../../../impl/services/queries/bloom-filter.ts";
import { openTables } from "../../../../impl/services/queries/open-tables.ts";
import { runJoin } from "../../../../specs/partitioning/distributed-query/run-join.ts";

const SITES = ["a", "b", "c"];
const CUSTOMERS = Array.from({ length: 7 }, (_, i) => 10 + i);
const ORDERS = Array.from({ length: 40 }, (_, i) => 10 + i);
/** Every id has two digits, so each value travels as three bytes. */
const SIZES = { customer: 3, id: 3, order: 6, filter: 0 };
const SQL = "select o.id from customers c join orders o on o.customer = c.id where c.id <> 13";

const customerOf = (order: number): number => 10 + (order % 8);

/** For the spec, a join with replicated customers is a collocated one in which all sites have them. */
export const compareJoinWithSpec = async (
  database: PGlite,
  kind: "hash-partitioned" | "replicated",
): Promise<void> => {
  const isReplicated = kind === "replicated";
  const strategy = isReplicated ? "collocated" : kind;
  const { rows: hashes } = await database.query<{ site: number }>(
    `select (${formatHash("id", SITES.length)})::int as site from generate_series(0, 20) as id`,
  );
  const query = {
    customerOf,
    selects: (id: number) => id !== 13,
    bits: () => [],
    site: (id: number) => hashes[id].site,
  };
  const parts = SITES.map((_, i) => ({
    customers: CUSTOMERS.filter((id) => isReplicated || id % 3 === i),
    orders: ORDERS.filter((id) => id % 3 === i),
  }));
  const expected = runJoin(strategy, query, parts, 0, SIZES);

  const fragments = SITES.map((site, i) => ({ site, where: `id % 3 = ${i}` }));
  const customers = {
    columns: { id: "bigint" },
    key: "id",
    rows: CUSTOMERS.map((id) => ({ id })),
    ...(isReplicated ? { site: "a", replicas: ["b", "c"] } : { fragments }),
  };
  const orders = {
    columns: { id: "int", customer: "int" },
    key: "id",
    rows: ORDERS.map((id) => ({ id, customer: customerOf(id) })),
    fragments,
  };
  const tables = await openTables({ tables: { customers, orders } }, { database });
  const { rows, steps } = await tables.query(SQL, { strategy }).finally(tables.close);
  expect(rows.flat().sort()).toEqual(expected.orders.toSorted());
  const exchanges = steps.filter((step) => "from" in step).filter(({ what }) => what !== "answers");
  expect(exchanges.reduce((sum, { bytes }) => sum + bytes, 0)).toBe(expected.exchanged);
};
