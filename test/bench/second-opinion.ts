// Measures the CPU time that the second opinion adds to whole commands.
import { basename, dirname } from "node:path/posix";
import { median } from "./figures.ts";
import { measureCheck, withProjects } from "./projects.ts";
import { formatTable } from "./table.ts";

/** Instances just below the limit, from simple to costly, and one that is only sampled. */
const TARGETS = [
  "lessons/redlock/fixed-larger",
  "consensus/paxos/3-2-2-live",
  "consensus/raft/refined",
  "consensus/zab/refined",
  "commit/two-phase-commit/6",
];

/** A copy of a built-in instance counts as the user's own. */
const copyInstance = (path: string, name: string): string => `
import * as all from "quorate/specs/${path}.instances";
export const copy = { ...Object.values(all).find((one) => one.name === "${name}" && !one.mutant) };`;

export const benchSecondOpinion = (runs: number): string => {
  const rows = TARGETS.map((target) => {
    const [path, name] = [dirname(target), basename(target)];
    return withProjects({ "copy.js": copyInstance(path, name) }, undefined, ([project]) => {
      const measure = (...flags: string[]) =>
        measureCheck(project, ["copy.js", "--workers", "1", ...flags]);
      const pairs = Array.from({ length: runs }, () => {
        const without = measure("--no-second-opinion");
        return { ...without, added: measure().cpuSeconds - without.cpuSeconds };
      });
      const { generated, cpuSeconds, added } = median(pairs, (pair) => pair.added);
      return [
        `${basename(path)}/${name}`,
        String(generated),
        cpuSeconds.toFixed(2),
        added.toFixed(2),
      ];
    });
  });
  return formatTable([["second opinion", "transitions", "CPU s without", "added"], ...rows]);
};
