// Measures whole commands on the models of logs.specs.ts, in turn with the last release, or with a
// search that is written by hand.
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { transformSync } from "esbuild";
import { median } from "./figures.ts";
import type * as instances from "./logs.specs.ts";
import { type CommandCost, measureCheck, withProjects } from "./projects.ts";
import { readSpecs } from "./realistic.ts";
import { abbreviate, formatTable } from "./table.ts";
import { formatVerdict } from "./targets.ts";

type Cost = Pick<CommandCost, "states" | "generated" | "cpuSeconds">;

interface Row {
  readonly name: string;
  readonly instance: keyof typeof instances;
  readonly maxStates?: number;
  /** The target against the release. A row without one is compared with the search by hand. */
  readonly minSpeedup?: number;
}

const MAX_TIMES_BY_HAND = 1.5;

const ROWS: readonly Row[] = [
  { name: "shared-history", instance: "sixEdits" },
  { name: "partition-log", instance: "partition", maxStates: 2_000_000, minSpeedup: 3 },
  { name: "vsr-set", instance: "viewChanges", maxStates: 1_000_000, minSpeedup: 3 },
  { name: "raft-rejoin", instance: "rejoin", minSpeedup: 2 },
  { name: "a program", instance: "asProgram", maxStates: 1_000_000, minSpeedup: 3 },
  { name: "with symmetry", instance: "withSymmetry", minSpeedup: 3 },
];

const measureModel = (project: string, { instance, maxStates }: Row): Cost => {
  const limit = maxStates === undefined ? [] : ["--states", `${maxStates}`];
  return measureCheck(project, [
    `./logs.specs.ts#${instance}`,
    "--workers",
    "1",
    "--engine",
    "compiled",
    ...limit,
  ]);
};

/** Compiles it first, because tsx adds wrappers that slow functions down. */
const measureByHand = (folder: string): Cost => {
  const source = readFileSync(join(import.meta.dirname, "logs/shared-history-by-hand.ts"), "utf8");
  const program = join(folder, "by-hand.js");
  writeFileSync(program, transformSync(source, { loader: "ts" }).code);
  return JSON.parse(execFileSync(process.execPath, [program, "6"], { encoding: "utf8" }));
};

/** Returns the median costs of this build, and of what it is compared with. */
const measureRow = (row: Row, [ours, release]: readonly string[], runs: number): Cost[] => {
  const pairs = Array.from({ length: runs }, () => [
    measureModel(ours, row),
    row.minSpeedup === undefined ? measureByHand(ours) : measureModel(release, row),
  ]);
  const [one, other] = [0, 1].map((i) => median(pairs, (pair) => pair[i].cpuSeconds)[i]);
  // A search that stops at the limit may have generated a few more successors.
  if (
    one.states !== other.states ||
    (row.maxStates === undefined && one.generated !== other.generated)
  )
    throw new Error(`${row.name} is not the same search: ${JSON.stringify([one, other])}`);
  return [one, other];
};

const formatTarget = ({ name, minSpeedup }: Row, speedup: number): string =>
  minSpeedup === undefined
    ? formatVerdict(
        1 / speedup <= MAX_TIMES_BY_HAND,
        `${name}: ${(1 / speedup).toFixed(2)} times the time of the search by hand; the target is ${MAX_TIMES_BY_HAND}`,
      )
    : formatVerdict(
        speedup >= minSpeedup,
        `${name}: ${speedup.toFixed(2)} times as fast as the release; the target is ${minSpeedup}`,
      );

/** `release` is the folder of a built clone. Only the rows whose name contains `only` are measured. */
export const benchLogs = (runs: number, release: string, only: string): string => {
  const rows = ROWS.filter(({ name }) => name.includes(only));
  const costs = withProjects(readSpecs(), release, (projects) =>
    rows.map((row) => measureRow(row, projects, runs)),
  );
  const lines = costs.map(([ours, theirs], i) => [
    rows[i].name,
    ...[ours.states, ours.generated].map(abbreviate),
    ours.cpuSeconds.toFixed(1),
    rows[i].minSpeedup === undefined ? "by hand" : "release",
    theirs.cpuSeconds.toFixed(1),
  ]);
  const targets = costs.map(([ours, theirs], i) =>
    formatTarget(rows[i], theirs.cpuSeconds / ours.cpuSeconds),
  );
  const heading = ["model with logs", "states", "generated", "CPU s", "against", "CPU s"];
  return [formatTable([heading, ...lines]), ...targets].join("\n");
};
