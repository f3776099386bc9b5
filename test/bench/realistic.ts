// Measures whole commands on the models of realistic.specs.ts, in turn with another build.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { median } from "./figures.ts";
import { measureCheck, withProjects } from "./projects.ts";
import * as instances from "./realistic.specs.ts";
import { abbreviate, formatTable } from "./table.ts";

const MAX_STATES = 500_000;

/** Copies the specs, so that each build runs them with its own language, as it would for a user. */
export const readSpecs = (): Record<string, string> => {
  const listModels = (folder: string) =>
    readdirSync(join(import.meta.dirname, folder)).map((name) => `${folder}/${name}`);
  const names = [
    "realistic.specs.ts",
    "long.specs.ts",
    "logs.specs.ts",
    "systems.specs.ts",
    "credit-holds.ts",
    ...["realistic", "logs"].flatMap(listModels),
  ];
  return Object.fromEntries(
    names.map((name) => {
      const text = readFileSync(join(import.meta.dirname, name), "utf8");
      return [name, text.replace(/"[./]+specs\/language\/index\.ts"/, '"quorate"')];
    }),
  );
};

const measureRow = (name: string, projects: readonly string[], runs: number): string[] => {
  const args = [`./realistic.specs.ts#${name}`, "--states", `${MAX_STATES}`, "--workers", "1"];
  const pairs = Array.from({ length: runs }, () =>
    projects.map((project) => measureCheck(project, args)),
  );
  const [ours, theirs] = projects.map((_, i) => median(pairs, (pair) => pair[i].cpuSeconds)[i]);
  const { states, generated, cpuSeconds } = ours;
  if (theirs !== undefined && theirs.states !== states)
    throw new Error(`${name} has ${states} states, but ${theirs.states} in the other build.`);
  return [
    name,
    ...[states, generated, states / cpuSeconds, generated / cpuSeconds].map(abbreviate),
    cpuSeconds.toFixed(1),
    theirs?.cpuSeconds.toFixed(1) ?? "",
    theirs === undefined ? "" : (theirs.cpuSeconds / cpuSeconds).toFixed(2),
  ];
};

/** `release` is the folder of a built clone to compare with. */
export const benchRealistic = (runs: number, release?: string): string => {
  const rows = withProjects(readSpecs(), release, (projects) =>
    Object.keys(instances).map((name) => measureRow(name, projects, runs)),
  );
  const counts = ["states", "generated", "states/CPU s", "generated/CPU s"];
  return formatTable([["realistic model", ...counts, "CPU s", "release", "speedup"], ...rows]);
};
