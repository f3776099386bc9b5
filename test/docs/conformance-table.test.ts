// Builds docs/explanation/tables/conformance.md from what the tests record in test/golden/, and from the
// descriptions in conformance-rows.ts.
//
// Each row says how one implementation is compared with its spec. `renderPage` explains the kinds
// of comparison.
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { conformancePlans } from "../../checker/cli/conformance-plans.ts";
import { IMPLEMENTED_PROTOCOLS, listImplementations } from "../../checker/cli/implementations.ts";
import * as clocks from "../../impl/entries/clocks.ts";
import * as crdt from "../../impl/entries/crdt.ts";
import * as partitioning from "../../impl/entries/partitioning.ts";
import * as storage from "../../impl/entries/storage.ts";
import * as transactions from "../../impl/entries/transactions.ts";
import { catalogue } from "../../specs/index.ts";
import { COVERAGE_RUNS, formatBranchCount, readRecordedCoverage } from "../branches/branches.ts";
import type { FollowedRecord } from "../impl/kit/recorded-conformance.ts";
import type { CoverageRecord } from "../spec-coverage.ts";
import { expectTable, markdownTable } from "../tables.ts";
import {
  DRIVEN,
  type DrivenRow,
  FOLLOWED,
  type FollowedRow,
  NOT_COMPARED,
  PROMISES,
} from "./conformance-rows.ts";
import { listRefinementChains, listUnobserved } from "./conformance-specs.ts";
import { anchorOf } from "./pages.ts";

/** The coverage that a test in test/impl/lockstep/ records. */
interface LockstepRecord {
  readonly name: string;
  readonly spec: string;
  readonly nodes: readonly number[];
  readonly faults: readonly string[];
  readonly actions: number;
  readonly neverTaken: readonly string[];
  readonly compared: readonly string[];
  readonly bugs: readonly string[];
  readonly notChecked?: string;
}

interface Row {
  readonly names: readonly string[];
  readonly part?: string | undefined;
  readonly spec?: string | undefined;
  readonly runs?: string;
  readonly size?: string;
  readonly faults?: string;
  /** The recorded variables, or a description. */
  readonly observed?: readonly string[] | string | undefined;
  readonly actions?: string | undefined;
  readonly branches?: string;
  readonly bugs?: readonly string[];
  readonly leftOut: string;
}

const TESTS = resolve(import.meta.dirname, "..");

const listRecords = (folder: string): string[] =>
  readdirSync(join(TESTS, "golden", folder)).map((file) => file.replace(/\.txt$/, ""));

const readRecord = <T>(folder: string, name: string): T =>
  JSON.parse(readFileSync(join(TESTS, "golden", folder, `${name}.txt`), "utf8"));

const FAULT_NAMES: Readonly<Record<string, string>> = {
  loss: "lost messages",
  duplication: "duplicated messages",
  reordering: "reordered messages",
  delay: "late messages",
  partition: "partitions",
  pause: "pauses",
  crash: "crashes",
  crashBeforeSync: "crashes before a sync",
  tornTail: "torn log tails",
  syncError: "failed syncs",
  fullDisk: "full disks",
  skew: "skewed timers",
};

const formatNames = (names: readonly string[]) => names.map((name) => `\`${name}\``).join(", ");

const formatFaults = (faults: readonly string[]) => {
  const kinds = Object.keys(FAULT_NAMES);
  const format = (some: string[]) => some.map((kind) => FAULT_NAMES[kind]).join(", ");
  const missing = kinds.filter((kind) => !faults.includes(kind));
  if (missing.length === 0) return "all";
  return missing.length < faults.length
    ? `all but ${format(missing)}`
    : format(kinds.filter((kind) => faults.includes(kind)));
};

const formatActions = (
  { actions, neverTaken }: Pick<CoverageRecord, "actions" | "neverTaken">,
  label = "never",
) =>
  neverTaken.length === 0
    ? `all ${actions}`
    : `${actions - neverTaken.length} of ${actions}; ${label} ${formatNames(neverTaken)}`;

const buildLockstepRow = (name: string): Row => {
  const record = readRecord<LockstepRecord>("lockstep", name);
  return {
    names: [name],
    spec: record.spec,
    runs: "lockstep",
    size: record.nodes.join(", "),
    faults: formatFaults(record.faults),
    observed: record.compared,
    actions: formatActions(record),
    branches: formatBranchCount(readRecordedCoverage()[name]),
    bugs: record.bugs,
    leftOut: record.notChecked ?? "",
  };
};

const buildFollowedRow = (row: FollowedRow): Row => {
  const record = readRecord<FollowedRecord>("comparisons", row.record);
  return {
    ...row,
    spec: record.spec,
    runs: `${record.isExhaustive ? "all" : "random"}${record.isFiltered ? ", filtered" : ""}`,
    size: record.nodes.join(", "),
    faults: [formatFaults(record.faults), row.moreFaults ?? []].flat().join(", "),
    observed: record.observed,
    actions: formatActions(record, "not required:"),
    bugs: record.bugs,
  };
};

const buildDrivenRow = (row: DrivenRow): Row => {
  const runs = `[${row.runs}](../../../test/${row.test})`;
  if (row.record === undefined) return { ...row, runs };
  const record = readRecord<CoverageRecord>("comparisons", row.record);
  const { observed } = record;
  return { spec: record.spec, observed, actions: formatActions(record, "not"), ...row, runs };
};

const buildRows = (): readonly Row[] => [
  ...Object.keys(conformancePlans).map(buildLockstepRow),
  ...FOLLOWED.map(buildFollowedRow),
  ...DRIVEN.map(buildDrivenRow),
  ...NOT_COMPARED,
];

/** The heading of a row's list of bugs. */
const formatTitle = ({ names: [name], part }: Row) =>
  name.startsWith("--") ? "traces of etcd" : [name, part ?? []].flat().join(", ");

const formatSpec = (spec: string) =>
  `[\`${spec}\`](../../reference/catalogue.md#${anchorOf(spec)})`;

const formatRefinements = async (spec: string) => {
  const chains = await listRefinementChains(spec);
  const refined = chains.map((chain) => chain.map((name) => `\`${name}\``).join(" → ")).join(", ");
  return [refined || "nothing", PROMISES[spec] ?? []].flat().join("; ");
};

const formatLeftOut = async ({ spec, observed, leftOut }: Row) => {
  const unobserved = spec && Array.isArray(observed) ? await listUnobserved(spec, observed) : [];
  const parts = [leftOut, unobserved.length > 0 && `not observed: ${formatNames(unobserved)}`];
  return parts.filter(Boolean).join("; ") || "larger sizes";
};

const formatRow = async (row: Row) => [
  [formatNames(row.names), row.part ?? []].flat().join(": "),
  row.spec === undefined ? "**not compared with a spec**" : formatSpec(row.spec),
  row.spec === undefined ? "" : await formatRefinements(row.spec),
  row.runs ?? "",
  row.size ?? "",
  row.faults ?? "",
  typeof row.observed === "string" ? row.observed : formatNames(row.observed ?? []),
  row.actions ?? "",
  row.branches ?? "",
  row.bugs?.length ? `[${row.bugs.length}](#${anchorOf(formatTitle(row))})` : "0",
  await formatLeftOut(row),
];

const formatBugs = (row: Row) =>
  row.bugs?.length
    ? [`### ${formatTitle(row)}\n\n${row.bugs.map((bug) => `- ${bug}\n`).join("")}`]
    : [];

const HEADINGS = [
  "implementation",
  "spec",
  "which refines",
  "runs",
  "nodes or size",
  "faults",
  "observed variables",
  "actions taken",
  "branches taken",
  "seeded bugs caught",
  "left out",
];

const renderPage = async (rows: readonly Row[]) => `# Conformance of the implementations

This page lists, for each implementation, which spec it is compared with, what that spec refines, and what the comparison leaves out. It is generated from the tests. The specs are in [the catalogue](../../reference/catalogue.md), where they are verified at small sizes. [How the implementations are tested](../testing-implementations.md) gives an overview.

The comparisons differ widely in strength. The column "runs" says which kind each one is:

| runs | meaning |
| --- | --- |
| lockstep | Random runs are [followed in lockstep](../../reference/conformance.md#random-runs-with-faults) for at least 50,000 steps by \`npm run conformance -- lockstep -t NAME\`, or for as many runs as you like by \`quorate conform NAME --simulate\`. No run or step is left out. Every variable that a safety property reads is compared, or is a ghost. A variable is listed if a run diverges when its changes are hidden from the comparison. |
| all, random | The test explores every interleaving, or some random ones, of a few requests and faults. A variable is listed if the mapping gives its value in some states; the others are inferred. In the tests of libraries, some values come from the test's own bookkeeping. An action counts as taken if a step may have been that action. |
| filtered | The test leaves out some steps. |
| every step of the spec | The implementation is driven along the edges of the spec's state graph. Steps that it would take on its own are not explored. |

- "Which refines" lists the refinements that a verified instance of the catalogue checks. An arrow leads on to what the refined spec refines. A spec that refines nothing promises only its own properties.
- A variable that is "not observed" still follows from the actions, and their guards read it. Besides its last column, each row leaves out other sizes and faults, the actions that it does not take, and what the header of its spec lists as simplified. Simulated nodes do not use the real sockets and log files, which have their own rows.
- "All" faults are ${Object.values(FAULT_NAMES).join(", ")}.
- A seeded bug counts as caught only if the comparison with the spec catches it. Bugs that only invariants or client histories reveal are not counted.
- Sizes are those of \`npm run conformance\`. Where a row links to its test, variables and actions are counted in that test's smaller runs, and larger ones may take more actions.
- "Branches taken" is the share of the branches in the protocol's own files that ${COVERAGE_RUNS} runs of its plan take, by V8's coverage. It includes code that only a server calls, such as backups and status reports, and excludes the shared kit. \`npm run conformance:coverage\` lists the missed lines.
- Liveness is not compared with any spec.

${markdownTable(HEADINGS, await Promise.all(rows.map(formatRow)))}
## Seeded bugs

${rows.flatMap(formatBugs).join("\n")}`;

test("docs/explanation/tables/conformance.md says what the tests have recorded", async () => {
  expectTable("conformance", await renderPage(buildRows()));
});

const LIBRARIES: Readonly<Record<string, object>> = {
  "quorate/clocks": clocks,
  "quorate/crdt": crdt,
  "quorate/partitioning": partitioning,
  "quorate/storage": storage,
  "quorate/transactions": transactions,
};

/** Exports of the libraries that implement no protocol. */
const HELPERS = ["onKey", "RaidError"];

test("every implementation has a row", () => {
  const implementations = IMPLEMENTED_PROTOCOLS.flatMap(listImplementations).flatMap((name) =>
    name in LIBRARIES ? Object.keys(LIBRARIES[name]) : name.replace("quorate run ", ""),
  );
  const known = [...buildRows().flatMap(({ names }) => names), ...HELPERS];
  expect(implementations.filter((name) => !known.includes(name))).toEqual([]);
});

test("every record has a row", () => {
  expect(listRecords("lockstep").sort()).toEqual(Object.keys(conformancePlans).sort());
  const records = [...FOLLOWED, ...DRIVEN].flatMap(({ record }) => record ?? []);
  expect(listRecords("comparisons").sort()).toEqual(records.sort());
});

test("every spec of a row is in the catalogue", () => {
  const specs = buildRows().flatMap(({ spec }) => spec ?? []);
  expect(specs.filter((spec) => !catalogue.some(({ protocol }) => protocol === spec))).toEqual([]);
});

test("every stated promise belongs to the spec of a row", () => {
  const specs = buildRows().map(({ spec }) => spec);
  expect(Object.keys(PROMISES).filter((spec) => !specs.includes(spec))).toEqual([]);
});

test("every bug that a row lists by hand is named in its test", () => {
  for (const { test: file, bugs } of DRIVEN) {
    const source = readFileSync(join(TESTS, file), "utf8");
    expect(
      bugs.filter((bug) => !source.includes(bug)),
      file,
    ).toEqual([]);
  }
});
