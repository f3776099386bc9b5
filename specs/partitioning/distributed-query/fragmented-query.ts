/**
 * A query over fragments: a relation is divided by rows, by columns or by both, and a query needs two of its columns. The
 * answer is the same as at a single site, for every fragmentation and every order of messages.
 *
 * The query asks for the salaries of the employees in London. With horizontal fragmentation alone, each site can apply the
 * selection to its own rows. With vertical fragmentation, the site that stores a salary may not know where the employee works.
 * There are three strategies:
 *
 * whole:  the sites return both columns, and the coordinator joins them on the key.
 * select: a site filters out the employees that it knows to work elsewhere. It still returns the salaries of employees whose
 *         office it does not know.
 * keys:   the sites first exchange the keys of the employees in London, and then return only their salaries. Each site can
 *         therefore compute a partial sum, and the coordinator adds up these sums.
 *
 * Source:     Özsu and Valduriez, "Principles of Distributed Database Systems", chapter on query decomposition and
 *             localisation, for horizontal, vertical and hybrid fragments.
 * Simplified: As in distributed-query.ts, all sites already have their subquery, messages may arrive twice but are not lost,
 *             rows do not change, and sites do not fail. Every value is stored at one site.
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
  when,
} from "../../language/index.ts";

export interface FragmentedQuery {
  readonly strategy: "whole" | "select" | "keys";
  readonly employees: number;
  /** The employees who work in London. */
  readonly inLondon: readonly number[];
}

export const fragmentedQuery = ({ strategy, employees, inLondon }: FragmentedQuery) => {
  expectOneOf("strategy", strategy, ["whole", "select", "keys"]);
  const Site = range(0, 1);
  /** The key of the relation. The salary of employee n is n. */
  const Employee = range(1, employees);
  const Employees = subsets(Employee);
  const isWanted = (employee: number) => inLondon.includes(employee);
  const sumOf = (salaries: Iterable<number>) => [...salaries].reduce((sum, salary) => sum + salary, 0);
  const exchangesKeys = strategy === "keys";

  /** The employees whose office a site stores, and those whose salary it stores. */
  const part = { offices: setOf(Employee), salaries: setOf(Employee) };
  const state = {
    site: mapOf(
      Site,
      record({
        own: record(part),
        /** The keys of London employees received from other sites, and the sites that have sent their keys. */
        named: setOf(Employee),
        heard: setOf(Site),
      }),
    ),
    coordinator: record({
      received: record(part),
      heard: setOf(Site),
      done: boolean,
      /** The employees whose salaries the query returns, and the total of the per-site sums. */
      answer: setOf(Employee),
      sum: range(0, 2 * sumOf(Employee.values)),
    }),
    /** Each site sends one message to the other, and one result. A mutant that answers early sends two results. */
    messages: sentMessages(
      {
        Keys: { from: Site, to: Site, employees: Employees },
        Result: { from: Site, offices: Employees, salaries: Employees },
      },
      { atMost: 6 },
    ),
  };
  type State = Read<typeof state>;
  type Own = State["site"][number]["own"];

  const isDone = (s: State) => s.coordinator.done;

  /** The result that a site returns to the coordinator. */
  const resultOf = ({ offices, salaries }: Own, named: readonly number[]) => {
    if (strategy === "whole") return { offices: [...offices], salaries: [...salaries] };
    const known = [...offices].filter(isWanted);
    const isReturned = (employee: number) =>
      exchangesKeys ? [...known, ...named].includes(employee) : isWanted(employee) || !offices.has(employee);
    return { offices: known, salaries: [...salaries].filter(isReturned) };
  };

  return spec({
    name: "fragmented-query",

    state,

    /** The parameters choose the offices and salaries stored at the first site. All others are at the second site. */
    init: {
      params: { offices: Employees, salaries: Employees },
      state: ({ offices, salaries }) => ({
        site: (site) => ({
          own: {
            offices: Employee.filter((each) => offices.includes(each) === (site === 0)),
            salaries: Employee.filter((each) => salaries.includes(each) === (site === 0)),
          },
          named: [],
          heard: [],
        }),
        coordinator: { received: { offices: [], salaries: [] }, heard: [], done: false, answer: [], sum: 0 },
        messages: [],
      }),
    },

    actions: {
      siteSendsKeys: {
        when: exchangesKeys,
        params: { from: Site, to: Site },
        by: "from",
        guard: (_s, { from, to }) => from !== to,
        effect: (s, { from, to }) => {
          s.messages.add({ type: "Keys", from, to, employees: [...s.site[from].own.offices].filter(isWanted) });
        },
      },

      siteReceivesKeys: {
        when: exchangesKeys,
        params: { m: state.messages.any("Keys") },
        by: ({ m }) => m.to,
        effect: (s, { m }) => {
          s.site[m.to].heard.add(m.from);
          for (const employee of m.employees) s.site[m.to].named.add(employee);
        },
      },

      siteAnswers: {
        params: { from: Site },
        by: "from",
        guard: { heardAll: (s, { from }) => !exchangesKeys || s.site[from].heard.size === Site.size - 1 },
        effect: (s, { from }) => {
          const { own, named } = s.site[from];
          s.messages.add({ type: "Result", from, ...resultOf(own, [...named]) });
        },
      },

      coordinatorReceives: {
        params: { m: state.messages.any("Result") },
        guard: { first: (s, { m }) => !s.coordinator.heard.has(m.from) },
        effect: (s, { m }) => {
          s.coordinator.heard.add(m.from);
          for (const employee of m.offices) s.coordinator.received.offices.add(employee);
          for (const employee of m.salaries) s.coordinator.received.salaries.add(employee);
          if (exchangesKeys) s.coordinator.sum += sumOf(m.salaries);
        },
      },

      coordinatorAnswers: {
        guard: { heardAll: (s) => s.coordinator.heard.size === Site.size },
        effect: (s) => {
          const { offices, salaries } = s.coordinator.received;
          s.coordinator.answer.assign([...salaries].filter((employee) => offices.has(employee) && isWanted(employee)));
          s.coordinator.done = true;
        },
      },
    },

    invariants: {
      /** The answer has the same rows as it would have if one site stored everything. */
      sameAsAtOneSite: implies(isDone, (s) =>
        Employee.every((employee) => s.coordinator.answer.has(employee) === isWanted(employee)),
      ),

      /** The sites' partial sums add up to the sum at one site. */
      sumIsSame: when(
        exchangesKeys,
        implies(isDone, (s) => s.coordinator.sum === sumOf(inLondon)),
      ),

      /** Sites send only the salaries that the query selects. */
      nothingInVain: when(exchangesKeys, (s) =>
        s.messages.where({ type: "Result" }).every(({ salaries }) => salaries.every(isWanted)),
      ),
    },

    witnesses: {
      answered: isDone,

      /** For each employee in the answer, one site has the office and the other the salary. */
      reunited: (s) =>
        s.coordinator.done &&
        Site.every((site) => {
          const { offices, salaries } = s.site[site].own;
          return s.coordinator.answer.every((employee) => offices.has(employee) !== salaries.has(employee));
        }),
    },
  });
};
