import type { PropertyKind } from "../result.ts";
import type { SimulateProgress, SimulateResult } from "../simulate/simulate-result.ts";
import type { Colors } from "./colors.ts";
import type { ReportContext } from "./context.ts";
import { explainViolation } from "./explanation.ts";
import { formatCounterexample } from "./result-text.ts";
import { formatCount, formatList, formatRows, indent, type Row } from "./text-layout.ts";
import { formatTrace } from "./trace-text.ts";

/** How the simulation is run again, up to the run in which something was found. */
export type RerunFormatter = (result: SimulateResult, runs: number) => string;

/** All that is said of the random runs of one target; last the line that greps. */
export const formatSimulationResult = (
  result: SimulateResult,
  around: ReportContext,
  again: RerunFormatter,
): string[] => {
  const shown =
    result.shown === undefined
      ? []
      : [...formatTrace(result.shown, around.spec, around.formatReceived?.(result.shown)), ""];
  return [
    result.target,
    ...(result.found === undefined ? shown : formatFinding(result, around)),
    ...formatRows(buildRows(result, again), around.colors),
    ...(result.verdict === "error" && result.found === undefined ? [`  × ${result.message}`] : []),
    formatLastLine(result, around.colors),
  ];
};

const formatFinding = (result: SimulateResult, around: ReportContext): string[] =>
  result.verdict === "error"
    ? [
        ...result.violations.flatMap((trace) => formatCounterexample(trace, around)),
        `  × ${result.message}`,
        ...indent(
          result.violations.flatMap((trace) => around.getReplayCommand(trace) ?? []),
          4,
        ),
        "",
      ]
    : result.violations.flatMap((trace) => [
        ...formatCounterexample(trace, around),
        ...explainViolation(trace, around),
        "",
      ]);

const buildRows = (result: SimulateResult, again: RerunFormatter): Row[] => {
  const { found, runs } = result;
  if (found !== undefined)
    return [
      ["found", formatFound(found)],
      ["again", again(result, found.run)],
    ];
  if (runs === 0) return [["stopped", formatStopReason(result)]];
  return [
    [
      "found",
      `nothing in ${formatThousands(runs)} random run${runs === 1 ? "" : "s"}, which does not say that there is nothing to find`,
    ],
    ["stopped", formatStopReason(result)],
    ["unbroken", formatList(listUndecided(result, SAFETY_KINDS), 12)],
    ["not asked", formatList(listUndecided(result, ["liveness"]), 12)],
    ...buildCoverageRows(result),
  ];
};

const formatFound = ({
  run,
  actions,
  shown,
  isShortest,
  stoppedBy,
}: NonNullable<SimulateResult["found"]>): string => {
  const asItWas =
    stoppedBy === undefined ? "" : "it is shown as it was, since making it short was interrupted";
  const unfinished = stoppedBy === undefined ? "" : ", when making it shorter was interrupted";
  const short =
    shown < actions ? `made short, it takes ${formatThousands(shown)}${unfinished}` : asItWas;
  const least = isShortest ? "no run takes fewer" : "";
  const rest = [short, least].filter((text) => text !== "").join(", and ");
  return `in run ${formatThousands(run)}, after ${formatCount(actions, "action")}${rest === "" ? "" : `; ${rest}`}`;
};

const SAFETY_KINDS: readonly PropertyKind[] = ["invariant", "step", "refinement", "deadlock"];

const listUndecided = ({ properties }: SimulateResult, kinds: readonly PropertyKind[]): string[] =>
  Object.entries(properties)
    .filter(([, { kind, verdict }]) => kinds.includes(kind) && verdict === "incomplete")
    .map(([name, { kind }]) => (kind === "deadlock" ? "no deadlock" : name));

/** What the runs met, and what they never met. */
const buildCoverageRows = ({
  witnesses,
  actions,
  offeredOnly,
  ended,
  cut,
  runs,
  depth,
}: SimulateResult): Row[] => {
  const share = (count: number) =>
    count === runs ? "all runs" : `${formatShare(count / runs)} of runs`;
  const reached = Object.entries(witnesses).filter(([, count]) => count > 0);
  const taken = Object.entries(actions).filter(([, count]) => count > 0);
  const never = (counts: { readonly [name: string]: number }) =>
    Object.keys(counts).filter((name) => counts[name] === 0);
  const ends: [number, string][] = [
    [ended.depth, `after ${formatCount(depth, "action")}`],
    [ended.nothing, "where nothing more changes"],
    [ended.bounds, "where bounds cut all that is left"],
  ];
  return [
    ["reached", reached.map(([name, count]) => `${name} in ${share(count)}`).join("\n")],
    ["not reached", formatList(never(witnesses))],
    [
      "taken",
      formatList(
        taken.map(([name, count]) => `${name} ${formatThousands(count)}`),
        40,
      ),
    ],
    ["without effect", formatList(offeredOnly)],
    [
      "never taken",
      formatList(
        never(actions).filter((name) => !offeredOnly.includes(name)),
        40,
      ),
    ],
    [
      "ended",
      ends.flatMap(([count, where]) => (count > 0 ? [`${share(count)} ${where}`] : [])).join("\n"),
    ],
    [
      "cut off",
      Object.entries(cut)
        .flatMap(([bound, steps]) =>
          steps > 0 ? [`${formatCount(steps, "step")} by ${bound}`] : [],
        )
        .join(", "),
    ],
  ];
};

const STOP_REASONS = {
  time: "at the limit on time; raise --time to go on",
  interrupted: "by an interruption",
} as const;

const formatStopReason = ({ stoppedBy, shown }: SimulateResult): string =>
  stoppedBy === undefined
    ? ""
    : `${STOP_REASONS[stoppedBy]}${shown === undefined ? "" : "; the run is shown as far as it came"}`;

/** At least two digits of what is rare: 24.9 %, 0.031 %. */
const formatShare = (share: number): string => {
  const percent = share * 100;
  return `${percent >= 1 ? percent.toFixed(1) : percent.toPrecision(2)} %`;
};

const formatThousands = (count: number): string => count.toLocaleString("en");

/** `incomplete raft/3-2-1-1 runs=1000 steps=23171 states=4100 seconds=0.1 seed=7 guide=mixed depth=100`; the states are an estimate. */
const formatLastLine = (result: SimulateResult, paint: Colors): string => {
  const { target, runs, steps, distinct, seconds, seed, guide, depth, verdict, expected, mutant } =
    result;
  const counts = `runs=${runs} steps=${steps} states=${distinct} seconds=${seconds.toFixed(1)} seed=${seed} guide=${guide} depth=${depth}`;
  const other = verdict === expected || verdict === "incomplete" ? [] : [`expected=${expected}`];
  const verdictText =
    verdict === "incomplete" ? paint.unsure : verdict === expected ? paint.good : paint.bad;
  return [
    verdictText(verdict),
    target,
    counts,
    ...other,
    ...(mutant === undefined ? [] : [`mutant=${JSON.stringify(mutant)}`]),
  ].join(" ");
};

/** How far the runs are, in one line. */
export const formatSimulationProgress = (
  target: string,
  { runs, steps, seconds, shrinking }: SimulateProgress,
  columns: number,
): string => {
  const rate = formatThousands(Math.round(seconds > 0 ? steps / seconds : 0));
  const doing =
    shrinking === undefined
      ? `${formatThousands(runs)} runs, ${rate} steps/s, ${Math.floor(seconds)} s`
      : `found in run ${formatThousands(runs)}, made short: ${formatThousands(shrinking.shown)} of ${formatCount(shrinking.actions, "action")}`;
  return `${doing}  ${target}`.slice(0, Math.max(0, columns - 1));
};
