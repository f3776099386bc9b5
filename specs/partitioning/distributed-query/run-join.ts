// Runs a join strategy over the rows of all sites, and counts the bytes that it sends.
import { join, type Part, type Query, type StrategyName, strategyOf } from "./join-strategies.ts";

/** Sizes in bytes of a customer's row, its id, an order's row and the Bloom filter. */
export interface Sizes {
  readonly customer: number;
  readonly id: number;
  readonly order: number;
  readonly filter: number;
  /** The fraction of a row that the query needs. The default is 1. */
  readonly projected?: number;
}

export interface JoinRun {
  readonly orders: readonly number[];
  /** The bytes that sites send to each other, and those that they return to the coordinator. */
  readonly exchanged: number;
  readonly returned: number;
}

const union = (parts: readonly Part[]): Part => ({
  customers: parts.flatMap(({ customers }) => customers),
  orders: parts.flatMap(({ orders }) => orders),
});

/** The coordinator is one of the sites. Its own rows are not sent. */
export const runJoin = (
  name: StrategyName,
  query: Query,
  sites: readonly Part[],
  coordinator: number,
  sizes: Sizes,
): JoinRun => {
  const { exchange, sends, whole = false, result } = strategyOf(name);
  const width = whole ? 1 : (sizes.projected ?? 1);
  const rowsSize = ({ customers, orders }: Part): number =>
    width * (customers.length * sizes.customer + orders.length * sizes.order);
  const exchangedSize = (part: Part): number => {
    if (sends === "bits") return part.customers.length === 0 ? 0 : sizes.filter;
    return sends === "ids" ? part.customers.length * sizes.id : rowsSize(part);
  };
  let exchanged = 0;
  const received = sites.map((_, to) =>
    union(
      sites.map((own, from) => {
        const part = exchange?.(query, own, to) ?? { customers: [], orders: [] };
        if (exchange !== undefined && from !== to) exchanged += exchangedSize(part);
        return part;
      }),
    ),
  );
  const results = sites.map((own, site) => result(query, own, received[site]));
  const returned = results.filter((_, site) => site !== coordinator).reduce((total, part) => total + rowsSize(part), 0);
  return { orders: join(query, union(results)).orders, exchanged, returned };
};
