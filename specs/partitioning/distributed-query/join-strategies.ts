// Strategies to join customers with orders over several sites: what the sites send to each other first, and what they return
// to the coordinator. Rows are identified by number.

export interface Part {
  readonly customers: readonly number[];
  readonly orders: readonly number[];
}

/** A query for the orders of selected customers. */
export interface Query {
  readonly customerOf: (order: number) => number;
  /** The selection on customers. */
  readonly selects: (customer: number) => boolean;
  /** The Bloom filter bits that are set for a customer. */
  readonly bits: (customer: number) => readonly number[];
  /** The site that a customer hashes to. */
  readonly site: (customer: number) => number;
}

interface Strategy {
  /** The rows that a site sends to each site, itself included, before the join. If omitted, sites exchange nothing. */
  readonly exchange?: (query: Query, own: Part, to: number) => Part;
  /** The form in which customers are exchanged. The default is full rows. */
  readonly sends?: "ids" | "bits";
  /** The rows that a site returns to the coordinator. */
  readonly result: (query: Query, own: Part, received: Part) => Part;
  /** Rows are sent with all columns, not only those that the query needs. */
  readonly whole?: true;
  /** Results are already joined, so for a count the site can return a number instead of rows. */
  readonly joined?: true;
}

/** Computes the join: the orders of the selected customers, and the customers who placed them. */
export const join = ({ customerOf, selects }: Query, { customers, orders }: Part): Part => {
  const wanted = new Set(customers.filter(selects));
  const found = orders.filter((order) => wanted.has(customerOf(order)));
  const having = new Set(found.map(customerOf));
  return { customers: customers.filter((customer) => having.has(customer)), orders: found };
};

const selected = ({ selects }: Query, { customers }: Part): readonly number[] => customers.filter(selects);

export const strategies = {
  /** All rows go to the coordinator. */
  "ship-whole": { result: (_query, own) => own, whole: true },

  /** Each site applies the selection and the projection to its own rows. */
  "push-down": { result: (query, own) => ({ customers: selected(query, own), orders: own.orders }) },

  /** Sites exchange the ids of the selected customers, and return only the orders of those customers. */
  "semi-join": {
    exchange: (query, own) => ({ customers: selected(query, own), orders: [] }),
    sends: "ids",
    result: (query, own, received) => {
      const known = new Set(received.customers);
      return { customers: selected(query, own), orders: own.orders.filter((order) => known.has(query.customerOf(order))) };
    },
  },

  /**
   * Sites exchange a Bloom filter of the ids. An order is a false positive if other customers set all bits of its customer.
   */
  bloom: {
    exchange: (query, own) => ({ customers: selected(query, own), orders: [] }),
    sends: "bits",
    result: (query, own, received) => {
      const filter = new Set(received.customers.flatMap(query.bits));
      return {
        customers: selected(query, own),
        orders: own.orders.filter((order) => query.bits(query.customerOf(order)).every((bit) => filter.has(bit))),
      };
    },
  },

  /** Every site receives all selected customers, and joins them with its own orders. */
  broadcast: {
    exchange: (query, own) => ({ customers: selected(query, own), orders: [] }),
    result: (query, own, received) => join(query, { customers: received.customers, orders: own.orders }),
    joined: true,
  },

  /** Customers and orders are repartitioned by the hash of the customer, and joined at the receiving site. */
  "hash-partitioned": {
    exchange: (query, own, to) => ({
      customers: selected(query, own).filter((customer) => query.site(customer) === to),
      orders: own.orders.filter((order) => query.site(query.customerOf(order)) === to),
    }),
    result: (query, _own, received) => join(query, received),
    joined: true,
  },

  /** Each site joins its local rows. This is sufficient if orders are stored with their customers. */
  collocated: { result: (query, own) => join(query, own), joined: true },
} as const satisfies Record<string, Strategy>;

export type StrategyName = keyof typeof strategies;

export const strategyOf = (name: StrategyName): Strategy => strategies[name];
