// Says how each implementation is compared with its spec, from what the tests record in test/golden/ and
// from the descriptions in conformance-rows.ts. The conformance table and the protocols' pages show this.
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { conformancePlans } from "../../checker/cli/conformance-plans.ts";
import { formatBranchCount, readRecordedCoverage } from "../branches/branches.ts";
import type { FollowedRecord } from "../impl/kit/recorded-conformance.ts";
import type { CoverageRecord } from "../spec-coverage.ts";
import {
  DRIVEN,
  type DrivenRow,
  FOLLOWED,
  type FollowedRow,
  MODELS,
  NOT_COMPARED,
} from "./conformance-rows.ts";
import { findTopicOf } from "./protocols/entries.ts";
import { formatNames, joinNames } from "./protocols/markdown.ts";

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

export interface Row {
  readonly names: readonly string[];
  readonly part?: string | undefined;
  readonly spec?: string | undefined;
  /** The topic on whose page the row appears (default: that of its spec). */
  readonly topic?: string;
  readonly runs?: string;
  /** The path of the test, from `test/`. */
  readonly test?: string;
  readonly size?: string;
  readonly faults?: string;
  /** The recorded variables, or a description. */
  readonly observed?: readonly string[] | string | undefined;
  /** The data that is compared with a model of the state machine. */
  readonly modelled?: string | undefined;
  /** Completes a sentence that starts with "The test". */
  readonly actions?: string | undefined;
  readonly branches?: string;
  readonly bugs?: readonly string[];
  readonly leftOut: string;
}

export const TESTS: string = resolve(import.meta.dirname, "..");

export const listRecords = (folder: string): string[] =>
  readdirSync(join(TESTS, "golden", folder)).map((file) => file.replace(/\.txt$/, ""));

const readRecord = <T>(folder: string, name: string): T =>
  JSON.parse(readFileSync(join(TESTS, "golden", folder, `${name}.txt`), "utf8"));

export const FAULT_NAMES: Readonly<Record<string, string>> = {
  loss: "lost messages",
  duplication: "duplicated messages",
  reordering: "reordered messages",
  delay: "late messages",
  replay: "old messages that arrive again much later",
  partition: "partitions",
  pause: "pauses",
  crash: "crashes",
  crashBeforeSync: "crashes before a sync",
  tornTail: "torn log tails",
  syncError: "failed syncs",
  fullDisk: "full disks",
  skew: "skewed timers",
};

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
  omission = "leaves out",
) =>
  neverTaken.length === 0
    ? `takes ${actions === 2 ? "both" : `all ${actions}`} of the spec's actions`
    : `takes ${actions - neverTaken.length} of the spec's ${actions} actions, and ${omission} ${joinNames(neverTaken)}`;

const buildLockstepRow = (name: string): Row => {
  const record = readRecord<LockstepRecord>("lockstep", name);
  return {
    names: [name],
    spec: record.spec,
    // The lock service follows Raft's spec, but has a page of its own.
    ...(name === "lock-service" && { topic: name }),
    runs: "lockstep",
    size: record.nodes.join(", "),
    faults: formatFaults(record.faults),
    observed: record.compared,
    modelled: MODELS[name],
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
    actions: formatActions(record, "need not take"),
    bugs: record.bugs,
  };
};

const buildDrivenRow = (row: DrivenRow): Row => {
  if (row.record === undefined) return row;
  const record = readRecord<CoverageRecord>("comparisons", row.record);
  const { observed } = record;
  return { spec: record.spec, observed, actions: formatActions(record), ...row };
};

export const buildRows = (): readonly Row[] => [
  ...Object.keys(conformancePlans).map(buildLockstepRow),
  ...FOLLOWED.map(buildFollowedRow),
  ...DRIVEN.map(buildDrivenRow),
  ...NOT_COMPARED,
];

export const formatRowName = ({ names, part }: Row): string =>
  [formatNames(names), part ?? []].flat().join(": ");

/** The name of the page that describes a row. */
export const getRowTopic = ({ spec, topic }: Row): string => topic ?? findTopicOf(spec!).name;
