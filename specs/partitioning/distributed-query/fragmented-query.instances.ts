// Instances that run the same query with each strategy, over every fragmentation of three employees between two sites.
import { instancesOf, mutant } from "../../language/index.ts";
import { fragmentedQuery } from "./fragmented-query.ts";

export { fragmentedQuery };

const instance = instancesOf(import.meta.url);

const query = { employees: 3, inLondon: [1, 3] };

export const whole = instance(
  fragmentedQuery,
  { ...query, strategy: "whole" },
  { name: "whole", expect: { states: 640, generated: 1_856, depth: 6 } },
);
export const select = instance(
  fragmentedQuery,
  { ...query, strategy: "select" },
  { name: "select", expect: { states: 640, generated: 1_856, depth: 6 } },
);
export const keys = instance(
  fragmentedQuery,
  { ...query, strategy: "keys" },
  { name: "keys", expect: { states: 1_664, generated: 8_896, depth: 10 } },
);

export const larger = instance(
  fragmentedQuery,
  { employees: 5, inLondon: [1, 3], strategy: "keys" },
  { name: "larger", expect: { states: 26_624, generated: 142_336, depth: 10 } },
);

export const selectsUnknown = mutant(select, "a site returns only salaries of employees whose office it knows", {
  actions: {
    siteAnswers: {
      effect: (s, { from }) => {
        const { offices, salaries } = s.site[from].own;
        const known = [...offices].filter((employee) => query.inLondon.includes(employee));
        s.messages.add({ type: "Result", from, offices: known, salaries: known.filter((employee) => salaries.has(employee)) });
      },
    },
  },
  breaks: "sameAsAtOneSite",
  after: 5,
});

export const answersEarly = mutant(keys, "a site answers before it has heard who works in London", {
  actions: { siteAnswers: { guard: { heardAll: () => true } } },
  breaks: "sameAsAtOneSite",
  after: 5,
  also: ["sumIsSame"],
});

export const addsTwice = mutant(keys, "the coordinator adds a sum twice when it arrives twice", {
  actions: {
    coordinatorReceives: { guard: { first: (s, { m }) => s.coordinator.sum < 5 || !s.coordinator.heard.has(m.from) } },
  },
  breaks: "sumIsSame",
  after: 10,
});

export const namesAll = mutant(keys, "a site names all employees whose office it knows", {
  actions: {
    siteSendsKeys: {
      effect: (s, { from, to }) => {
        s.messages.add({ type: "Keys", from, to, employees: [...s.site[from].own.offices] });
      },
    },
  },
  breaks: "nothingInVain",
  after: 3,
  also: ["sumIsSame"],
});

export const neverAnswers = mutant(whole, "the second site does not answer", {
  actions: { siteAnswers: { guard: { heardAll: (_s, { from }) => from === 0 } } },
  breaks: "answered",
  also: ["reunited"],
});

export const wholeRowsOnly = mutant(select, "a site answers only if it has both columns of its rows", {
  actions: {
    siteAnswers: {
      guard: {
        heardAll: (s, { from }) => {
          const { offices, salaries } = s.site[from].own;
          return offices.size === salaries.size && offices.every((employee) => salaries.has(employee));
        },
      },
    },
  },
  breaks: "reunited",
  also: ["deadlock"],
});
