// Sample data: 20 MB of customers at one site, and 5,000 MB of orders at another. One order in
// twenty belongs to these customers.

import type {
  Part,
  Query,
} from "../../../../specs/partitioning/distributed-query/join-strategies.ts";
import type { Sizes } from "../../../../specs/partitioning/distributed-query/run-join.ts";
import { hashOf } from "../../../../specs/partitioning/hash.ts";

export const upTo = (count: number): readonly number[] =>
  Array.from({ length: count }, (_, i) => i);

const KB = 1_000;
export const MB: number = 1_000 * KB;

/** A row stands for a thousand, of 100 bytes each, with ids of 8 bytes. The filter has 16 bits for each customer, of which each sets 11. */
export const sizes: Sizes = { customer: 100 * KB, id: 8 * KB, order: 100 * KB, filter: 400 * KB };

/** The expected share of other customers that pass the filter, over all choices of hash functions. */
export const FALSE_POSITIVE_RATE: number = (1 - Math.exp(-11 / 16)) ** 11;

const bits = upTo(4_000).map((customer) =>
  upTo(11).map((bit) => hashOf(`${customer}/${bit}`) % (200 * 16)),
);

export const sites: readonly Part[] = [
  { customers: upTo(200), orders: [] },
  { customers: [], orders: upTo(50_000) },
];

export const query: Query = {
  customerOf: (order) => (order % 20 === 0 ? (order / 20) % 200 : 200 + (order % 3_800)),
  selects: () => true,
  bits: (customer) => bits[customer],
  // This splits both tables evenly. `customer % 2` would not, because odd ids have more orders.
  site: (customer) => (customer + Math.floor(customer / 20)) % 2,
};
