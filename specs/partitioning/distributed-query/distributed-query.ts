/**
 * A distributed query: customers are joined with their orders, and the rows of both relations are spread over several sites.
 * The answer is the same as at a single site, for every fragmentation and every order of messages.
 *
 * The coordinator sends a subquery to each site. In most strategies, the sites first exchange the selected customers, so that
 * fewer orders have to be transferred. In those, a site returns its result once it has heard from every other site. The
 * coordinator joins the results once all sites have responded.
 *
 * Source:     Özsu and Valduriez, "Principles of Distributed Database Systems", chapters on query decomposition, localisation
 *             and optimisation; Bernstein and Chiu, "Using Semi-Joins to Solve Relational Queries", JACM 28(1), 1981; Bloom,
 *             "Space/Time Trade-offs in Hash Coding with Allowable Errors", CACM 13(7), 1970.
 * Simplified: There are two sites, which already have their subquery. Messages may arrive twice, but are not lost. Rows do not
 *             change during the query, and sites do not fail. Fragmentation is horizontal; fragmented-query.ts also covers
 *             vertical.
 */
import { expectOneOf } from "../../expect-one-of.ts";
import {
  boolean,
  implies,
  mapOf,
  type Read,
  range,
  record,
  sentMessages,
  setOf,
  spec,
  subsets,
  type Write,
  when,
} from "../../language/index.ts";
import { join, type Part, type Query, type StrategyName, strategies, strategyOf } from "./join-strategies.ts";

export interface DistributedQuery {
  readonly strategy: StrategyName;
  readonly customers: number;
  /** The customer of each order. */
  readonly orders: readonly number[];
  /** The customers whose orders the query selects. */
  readonly wanted: readonly number[];
  /** Derived fragmentation: each order is stored at the site of its customer. */
  readonly derived?: boolean;
}

const sortRows = ({ customers, orders }: Part): Part => ({
  customers: customers.toSorted((one, other) => one - other),
  orders: orders.toSorted((one, other) => one - other),
});

export const distributedQuery = (constants: DistributedQuery) => {
  expectOneOf("strategy", constants.strategy, Object.keys(strategies));
  const Site = range(0, 1);
  const Customer = range(1, constants.customers);
  const Order = range(1, constants.orders.length);
  const Customers = subsets(Customer);
  const Orders = subsets(Order);
  const query: Query = {
    customerOf: (order) => constants.orders[order - 1],
    selects: (customer) => constants.wanted.includes(customer),
    bits: (customer) => [customer % 2],
    site: (customer) => customer % 2,
  };
  const { exchange, result: computeResult, joined = false } = strategyOf(constants.strategy);
  // A site that joins the rows of several sites has them out of order, but a message holds sorted sets.
  const result: typeof computeResult =
    joined && exchange !== undefined ? (...args) => sortRows(computeResult(...args)) : computeResult;

  const part = { customers: setOf(Customer), orders: setOf(Order) };
  const state = {
    site: mapOf(
      Site,
      record({
        own: record(part),
        /** The rows received from other sites, and the sites that have sent their rows. */
        received: record(part),
        heard: setOf(Site),
      }),
    ),
    coordinator: record({
      received: record(part),
      heard: setOf(Site),
      done: boolean,
      /** The orders that the query returns, and the sum of the per-site counts. */
      answer: setOf(Order),
      count: range(0, 2 * Order.size),
    }),
    /** Each site sends one message to the other, and one result. A mutant that answers early sends two results. */
    messages: sentMessages(
      {
        Rows: { from: Site, to: Site, customers: Customers, orders: Orders },
        Result: { from: Site, customers: Customers, orders: Orders },
      },
      { atMost: 6 },
    ),
  };
  type State = Read<typeof state>;
  type Held = State["coordinator"]["received"];

  const rowsOf = ({ customers, orders }: Held): Part => ({ customers: [...customers], orders: [...orders] });
  const keep = (held: Write<typeof part>, { customers, orders }: Part): undefined => {
    for (const customer of customers) held.customers.add(customer);
    for (const order of orders) held.orders.add(order);
  };
  const isDone = (s: State) => s.coordinator.done;
  const atOneSite = join(query, { customers: Customer.values, orders: Order.values }).orders;

  return spec({
    name: "distributed-query",

    state,

    /** The parameters choose the rows stored at the first site. All other rows are at the second site. */
    init: {
      params: { customers: Customers, orders: Orders },
      state: ({ customers, orders }) => {
        const placed = constants.derived ? Order.filter((order) => customers.includes(query.customerOf(order))) : orders;
        return {
          site: (site) => ({
            own: {
              customers: Customer.filter((each) => customers.includes(each) === (site === 0)),
              orders: Order.filter((each) => placed.includes(each) === (site === 0)),
            },
            received: { customers: [], orders: [] },
            heard: [],
          }),
          coordinator: { received: { customers: [], orders: [] }, heard: [], done: false, answer: [], count: 0 },
          messages: [],
        };
      },
    },

    actions: {
      siteSendsRows: {
        when: exchange !== undefined,
        params: { from: Site, to: Site },
        by: "from",
        guard: (_s, { from, to }) => from !== to,
        effect: (s, { from, to }) => {
          s.messages.add({ type: "Rows", from, to, ...exchange!(query, rowsOf(s.site[from].own), to) });
        },
      },

      siteReceivesRows: {
        when: exchange !== undefined,
        params: { m: state.messages.any("Rows") },
        by: ({ m }) => m.to,
        effect: (s, { m }) => {
          s.site[m.to].heard.add(m.from);
          keep(s.site[m.to].received, m);
        },
      },

      siteAnswers: {
        params: { from: Site },
        by: "from",
        guard: { heardAll: (s, { from }) => exchange === undefined || s.site[from].heard.size === Site.size - 1 },
        effect: (s, { from }) => {
          const own = rowsOf(s.site[from].own);
          const received = rowsOf(s.site[from].received);
          const kept = exchange?.(query, own, from) ?? { customers: [], orders: [] };
          const all = {
            customers: [...received.customers, ...kept.customers],
            orders: [...received.orders, ...kept.orders],
          };
          s.messages.add({ type: "Result", from, ...result(query, own, all) });
        },
      },

      coordinatorReceives: {
        params: { m: state.messages.any("Result") },
        guard: { first: (s, { m }) => !s.coordinator.heard.has(m.from) },
        effect: (s, { m }) => {
          if (joined) s.coordinator.count += m.orders.length;
          s.coordinator.heard.add(m.from);
          keep(s.coordinator.received, m);
        },
      },

      coordinatorAnswers: {
        guard: { heardAll: (s) => s.coordinator.heard.size === Site.size },
        effect: (s) => {
          s.coordinator.answer.assign(join(query, rowsOf(s.coordinator.received)).orders);
          s.coordinator.done = true;
        },
      },
    },

    invariants: {
      /** The answer has the same rows as it would have if one site stored everything. */
      sameAsAtOneSite: implies(isDone, (s) =>
        Order.every((order) => s.coordinator.answer.has(order) === atOneSite.includes(order)),
      ),

      /** The sites' partial counts add up to the count at one site. */
      countsTheSame: when(
        joined,
        implies(isDone, (s) => s.coordinator.count === atOneSite.length),
      ),
    },

    witnesses: {
      /** The coordinator has the answer to the query. */
      answered: isDone,
    },
  });
};
