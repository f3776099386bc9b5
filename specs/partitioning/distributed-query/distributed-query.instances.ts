// Instances that run the same query with each join strategy, and mutants that lose or add rows.
import { instancesOf, mutant } from "../../language/index.ts";
import { distributedQuery } from "./distributed-query.ts";

export { distributedQuery };

const instance = instancesOf(import.meta.url);

/** The query asks for the orders of customer 1. Customer 3 sets the same bit in the Bloom filter. */
const query = { customers: 3, orders: [1, 2, 3], wanted: [1] };

export const shipWhole = instance(
  distributedQuery,
  { ...query, strategy: "ship-whole" },
  { name: "ship-whole", expect: { states: 640, generated: 1_856, depth: 6 } },
);
export const pushDown = instance(
  distributedQuery,
  { ...query, strategy: "push-down" },
  { name: "push-down", expect: { states: 640, generated: 1_856, depth: 6 } },
);
export const semiJoin = instance(
  distributedQuery,
  { ...query, strategy: "semi-join" },
  { name: "semi-join", expect: { states: 1_664, generated: 8_896, depth: 10 } },
);
export const bloom = instance(
  distributedQuery,
  { ...query, strategy: "bloom" },
  { name: "bloom", expect: { states: 1_664, generated: 8_896, depth: 10 } },
);
export const broadcast = instance(
  distributedQuery,
  { ...query, strategy: "broadcast" },
  { name: "broadcast", expect: { states: 1_664, generated: 8_896, depth: 10 } },
);
export const hashPartitioned = instance(
  distributedQuery,
  { ...query, strategy: "hash-partitioned" },
  { name: "hash-partitioned", expect: { states: 1_664, generated: 8_896, depth: 10 } },
);
export const collocated = instance(
  distributedQuery,
  { ...query, strategy: "collocated", derived: true },
  { name: "collocated", expect: { states: 80, generated: 288, depth: 6 } },
);
/** A collocated join misses orders that are not stored with their customers. */
export const notCollocated = instance(
  distributedQuery,
  { ...query, strategy: "collocated" },
  {
    name: "not-collocated",
    expect: { verdict: "violated", breaks: "sameAsAtOneSite", states: 640, generated: 1_664, depth: 6 },
  },
);

export const larger = instance(
  distributedQuery,
  { customers: 4, orders: [1, 2, 3, 4, 4], wanted: [1, 4], strategy: "bloom" },
  { name: "larger", expect: { states: 13_312, generated: 71_168, depth: 10 } },
);

/** Both sites can have selected orders to count, and a site can join rows that came from both. */
export const twoWanted = instance(
  distributedQuery,
  { customers: 2, orders: [1, 2, 2], wanted: [1, 2], strategy: "hash-partitioned" },
  { name: "two-wanted", expect: { states: 832, generated: 4_448, depth: 10 } },
);
export const twoBroadcast = instance(
  distributedQuery,
  { customers: 2, orders: [1, 2, 2], wanted: [1, 2], strategy: "broadcast" },
  { name: "two-broadcast", expect: { states: 832, generated: 4_448, depth: 10 } },
);

export const joinsEarly = mutant(semiJoin, "a site answers before it knows all selected customers", {
  actions: { siteAnswers: { guard: { heardAll: () => true } } },
  breaks: "sameAsAtOneSite",
  after: 5,
});

export const answersEarly = mutant(shipWhole, "the coordinator answers after hearing from one site", {
  actions: { coordinatorAnswers: { guard: { heardAll: (s) => s.coordinator.heard.size > 0 } } },
  breaks: "sameAsAtOneSite",
  after: 3,
});

export const trustsFilter = mutant(bloom, "the coordinator returns all orders that passed the filter", {
  actions: {
    coordinatorAnswers: {
      effect: (s) => {
        s.coordinator.answer.assign(s.coordinator.received.orders);
        s.coordinator.done = true;
      },
    },
  },
  breaks: "sameAsAtOneSite",
  after: 9,
});

export const countsTwice = mutant(collocated, "the coordinator adds a count twice when it arrives twice", {
  actions: {
    coordinatorReceives: { guard: { first: (s, { m }) => s.coordinator.count < 2 || !s.coordinator.heard.has(m.from) } },
  },
  breaks: "countsTheSame",
  after: 6,
});

export const neverAnswers = mutant(shipWhole, "the second site does not answer", {
  actions: { siteAnswers: { guard: { heardAll: (_s, { from }) => from === 0 } } },
  breaks: "answered",
});

export const keepsLargestCount = mutant(twoWanted, "the coordinator keeps the largest count instead of the sum", {
  actions: {
    coordinatorReceives: {
      effect: (s, { m }) => {
        const { count } = s.coordinator;
        twoWanted.spec.actions.coordinatorReceives.effect(s, { m });
        s.coordinator.count = Math.max(count, s.coordinator.count - count);
      },
    },
  },
  breaks: "countsTheSame",
  after: 9,
});
