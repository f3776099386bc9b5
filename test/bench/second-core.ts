// Measures what a second core saves, in the wall time of whole commands with their default threads.
import { median } from "./figures.ts";
import { readDesigns, TARGETS } from "./merged.ts";
import { measureCheck, withProjects } from "./projects.ts";
import { readSpecs } from "./realistic.ts";
import { formatTable } from "./table.ts";

const MAX_AUTO_RATIO = 1.6;
const MIN_GAIN = 1.4;
const LOGS = "realistic.specs.ts#logsOfRecords";

/** Returns infinity if the check has no verdict. */
const measureSeconds = (project: string, args: readonly string[], runs: number): number => {
  const costs = Array.from({ length: runs }, () => measureCheck(project, args));
  const { verdict, wallSeconds } = median(costs, (cost) => cost.wallSeconds);
  return verdict === "incomplete" ? Number.POSITIVE_INFINITY : wallSeconds;
};

const formatSeconds = (seconds: number): string =>
  Number.isFinite(seconds) ? seconds.toFixed(1) : "open";

const describeTarget = (target: number, isMet: boolean): string =>
  `the target of ${target} is ${isMet ? "met" : "not met"}`;

const compareEngines = (project: string, targets: readonly string[], runs: number): string => {
  const measured = targets.map((target) => {
    const measure = (...args: string[]) => measureSeconds(project, [`./${target}`, ...args], runs);
    const [auto, merged] = [measure(), measure("--engine", "merged")];
    // The exact search matters only if it is faster than one of these.
    const limit = Math.ceil(Number.isFinite(merged) ? merged : auto);
    const exact = measure("--engine", "compiled", "--time", `${limit}`);
    return { target, seconds: [auto, merged, exact], ratio: auto / Math.min(merged, exact) };
  });
  const rows = measured.map(({ target, seconds, ratio }) => [
    target,
    ...seconds.map(formatSeconds),
    ratio.toFixed(2),
  ]);
  const worst = Math.max(...measured.map(({ ratio }) => ratio));
  const table = formatTable([["wall s", "auto", "merged", "exact", "auto / better"], ...rows]);
  return `${table}\nauto / better in the worst design: ${worst.toFixed(2)}; ${describeTarget(MAX_AUTO_RATIO, worst <= MAX_AUTO_RATIO)}`;
};

const measureGain = (project: string, runs: number): string => {
  const alone = measureSeconds(project, [`./${LOGS}`, "--workers", "1"], runs);
  const shared = measureSeconds(project, [`./${LOGS}`], runs);
  const gain = alone / shared;
  return `logsOfRecords: ${formatSeconds(alone)} s with one thread and ${formatSeconds(shared)} s by default, a gain of ${gain.toFixed(2)}; ${describeTarget(MIN_GAIN, gain >= MIN_GAIN)}`;
};

/** Measures the targets whose names contain `text`. */
export const benchSecondCore = (runs: number, text: string): string =>
  withProjects({ ...readDesigns(), ...readSpecs() }, undefined, ([project]) => {
    const targets = [...TARGETS, "prevote.ts#fix"].filter((target) => target.includes(text));
    return [
      ...(targets.length > 0 ? [compareEngines(project, targets, runs)] : []),
      ...(LOGS.includes(text) ? [measureGain(project, runs)] : []),
    ].join("\n\n");
  });
