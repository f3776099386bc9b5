// Instances that refragment an employee relation while it is in use, and mutants that violate each correctness rule.
import { instancesOf, mutant } from "../../language/index.ts";
import { fragmentation } from "./fragmentation.ts";

export { fragmentation };

const instance = instancesOf(import.meta.url);

const sites = ["New York", "London"];
const rows = ["Ann", "Ben"];
const columns = ["office", "salary"];
const allAt = (site: string) => [{ site, rows, columns }];
const byOffice = [
  { site: "New York", rows: ["Ann"], columns },
  { site: "London", rows: ["Ben"], columns },
];
const byColumn = [
  { site: "New York", rows, columns: ["salary"] },
  { site: "London", rows, columns: ["office"] },
];

/** All rows start at one site. Then each office gets its own rows. */
export const horizontal = instance(
  fragmentation,
  { sites, rows, columns, before: allAt("New York"), after: byOffice },
  { name: "horizontal", expect: { states: 13, generated: 70, depth: 6 } },
);
export const vertical = instance(
  fragmentation,
  { sites, rows, columns, before: allAt("New York"), after: byColumn },
  { name: "vertical", expect: { states: 13, generated: 70, depth: 6 } },
);
export const recut = instance(
  fragmentation,
  { sites, rows, columns, before: byOffice, after: byColumn },
  { name: "horizontal-to-vertical", expect: { states: 25, generated: 141, depth: 7 } },
);
/** Each office stores who works there, and New York stores all salaries. */
export const hybrid = instance(
  fragmentation,
  {
    sites: ["New York", "London", "Tokyo"],
    rows: ["Ann", "Ben", "Chie"],
    columns,
    before: [{ site: "New York", rows: ["Ann", "Ben", "Chie"], columns }],
    after: [
      { site: "New York", rows: ["Ann", "Ben", "Chie"], columns: ["salary"] },
      { site: "New York", rows: ["Ann"], columns: ["office"] },
      { site: "London", rows: ["Ben"], columns: ["office"] },
      { site: "Tokyo", rows: ["Chie"], columns: ["office"] },
    ],
  },
  { name: "hybrid", expect: { states: 25, generated: 191, depth: 7 } },
);
/** The fragments swap sites, but their contents do not change. */
const moved = [
  { site: "London", rows: ["Ann"], columns },
  { site: "New York", rows: ["Ben"], columns },
];
const relation = { sites, rows, columns, before: byOffice };

// The last word of each instance's name is what existing programs refer to: the relation, a fragment or a site.
export const nameRelation = instance(
  fragmentation,
  { ...relation, after: byColumn, programsName: "relation" },
  { name: "recut-relation", expect: { states: 25, generated: 141, depth: 7 } },
);
export const nameFragmentMoved = instance(
  fragmentation,
  { ...relation, after: moved, programsName: "fragment" },
  { name: "moved-fragment", expect: { states: 169, generated: 1_119, depth: 11 } },
);
export const nameFragmentRecut = instance(
  fragmentation,
  { ...relation, after: byColumn, programsName: "fragment" },
  {
    name: "recut-fragment",
    expect: { verdict: "violated", breaks: "programsGoOn", states: 6, generated: 19, depth: 3 },
  },
);
export const nameSite = instance(
  fragmentation,
  { ...relation, after: moved, programsName: "site" },
  {
    name: "moved-site",
    expect: { verdict: "violated", breaks: "programsGoOn", states: 17, generated: 75, depth: 4 },
  },
);

/** Employees are stored with their department. When a department moves, they move with it, so that joins stay local. */
export const derived = instance(
  fragmentation,
  {
    sites: ["New York", "London", "Tokyo"],
    rows: ["Sales", "Ann", "Research", "Ben", "Emil"],
    columns: ["name"],
    before: [
      { site: "New York", rows: ["Sales", "Ann"], columns: ["name"] },
      { site: "London", rows: ["Research", "Ben", "Emil"], columns: ["name"] },
    ],
    after: [
      { site: "New York", rows: ["Sales", "Ann"], columns: ["name"] },
      { site: "Tokyo", rows: ["Research", "Ben", "Emil"], columns: ["name"] },
    ],
    programsName: "fragment",
  },
  { name: "derived", expect: { states: 35, generated: 243, depth: 8 } },
);

export const larger = instance(
  fragmentation,
  {
    sites: ["New York", "London", "Tokyo"],
    rows: ["Ann", "Ben", "Emil"],
    columns: ["office", "salary"],
    before: [
      { site: "New York", rows: ["Ann"], columns: ["office", "salary"] },
      { site: "London", rows: ["Ben"], columns: ["office", "salary"] },
      { site: "Tokyo", rows: ["Emil"], columns: ["office", "salary"] },
    ],
    after: [
      { site: "London", rows: ["Ann"], columns: ["office", "salary"] },
      { site: "Tokyo", rows: ["Ben"], columns: ["office", "salary"] },
      { site: "New York", rows: ["Emil"], columns: ["office", "salary"] },
    ],
    programsName: "fragment",
  },
  { name: "larger", expect: { states: 2_197, generated: 21_802, depth: 16 } },
);

const Site = vertical.spec.state.site.keys;

export const takenOffFirst = mutant(vertical, "the old site is removed from the catalogue before the new one is added", {
  actions: {
    list: {
      effect: (s) => {
        const offices = rows.map((row) => [row, "office"] as const);
        const isOld = offices.some((cell) => s.listed["New York"].has(cell));
        for (const cell of offices) {
          if (isOld) s.listed["New York"].remove(cell);
          else s.listed.London.add(cell);
        }
      },
    },
  },
  breaks: "complete",
  after: 3,
  also: ["reconstructed"],
});

export const listedTwice = mutant(vertical, "the old site stays in the catalogue", {
  actions: {
    list: {
      effect: (s) => {
        for (const row of rows) s.listed.London.add([row, "office"]);
      },
    },
  },
  breaks: "disjoint",
  after: 3,
});

export const rowByRow = mutant(nameFragmentMoved, "a fragment moves column by column", {
  actions: {
    list: {
      effect: (s, { fragment }) => {
        const {
          site,
          rows: [row],
        } = moved[fragment];
        const column = columns.find((each) => !s.listed[site].has([row, each])) ?? "office";
        for (const other of Site) s.listed[other].remove([row, column]);
        s.listed[site].add([row, column]);
      },
    },
  },
  breaks: "programsGoOn",
  after: 3,
});

export const missesUpdate = mutant(vertical, "an update does not reach a copy that is not listed yet", {
  actions: {
    update: {
      effect: (s, { row, column }) => {
        for (const site of Site)
          if (s.site[site].holds.has([row, column]) && !s.listed[site].has([row, column]))
            s.site[site].stale.add([row, column]);
      },
    },
  },
  breaks: "reconstructed",
  after: 4,
});

export const withoutKey = mutant(vertical, "a column is copied without the keys of its rows", {
  actions: {
    copy: {
      effect: (s, { row, column }) => {
        s.site.London.holds.add([row, column]);
      },
    },
  },
  breaks: "reconstructed",
  after: 3,
  also: ["complete"],
});

export const droppedEarly = mutant(horizontal, "a site deletes a value that is still listed there", {
  actions: {
    drop: { guard: { moved: (s, { row, column }) => Site.count((other) => s.site[other].holds.has([row, column])) > 1 } },
  },
  breaks: "reconstructed",
  after: 2,
  also: ["complete"],
});

export const neverListed = mutant(vertical, "the catalogue never lists the new fragments", {
  actions: { list: { when: false } },
  breaks: "migrated",
});

export const listedEarly = mutant(vertical, "a fragment is listed before it is copied", {
  actions: { list: { guard: { copied: () => true } } },
  breaks: "reconstructed",
  after: 1,
  also: ["complete"],
});
