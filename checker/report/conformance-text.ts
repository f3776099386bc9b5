import type { AnySpec, Instance } from "../../specs/language/index.ts";
import type { ConformResult, Inconclusive } from "../conform/conform-result.ts";
import type { Coverage } from "../conform/coverage.ts";
import type { LogLine, LogResult } from "../conform/logs/follow-log.ts";
import type { Outcome } from "../conform/run-follower.ts";
import type { Refusal, ToursResult } from "../conform/tours/replay-tours.ts";
import type { RunReport } from "../conform/watch.ts";
import { printable } from "../history/printable.ts";
import { type Colors, NO_COLORS } from "./colors.ts";
import { type ConformanceContext, findInstanceModule } from "./context.ts";
import {
  formatDivergence,
  formatFieldChanges,
  formatFields,
  formatValueAtPath,
} from "./divergence-text.ts";
import { findThrowLocation } from "./source/error-location.ts";
import { createOriginalTextFinder } from "./source/original-text.ts";
import { formatCount, formatList, formatRows, indent, type Row } from "./text-layout.ts";
import { formatAction, formatValue } from "./value-text.ts";

// What came of holding an implementation against its spec, a block a result.

const INCONCLUSIVE_REASONS: Readonly<Record<Inconclusive, string>> = {
  states: "the limit on states was reached",
  time: "the time was up",
  interrupted: "it was interrupted",
  candidates: "the spec could be in too many states",
  "nothing-matched":
    "no action of the spec was ever matched to an observation, so nothing was checked",
};

/** The last line greps: `conforms lock/2 states=36 transitions=72 product=36 specStates=8 depth=9 seconds=0.0`. */
export const formatConformResult = (
  result: ConformResult,
  around: ConformanceContext,
): string[] => {
  const { divergence, because, cut, eager } = result;
  const more: Row[] = [
    [
      "cut",
      formatList(
        Object.entries(cut).map(([bound, states]) => `${bound} ${formatCount(states, "state")}`),
      ),
    ],
    ["hidden", eager ? "steps were followed wherever they were possible" : undefined],
    ["unknown", because === undefined ? undefined : INCONCLUSIVE_REASONS[because]],
  ];
  return [
    result.target,
    ...(divergence ? formatDivergence(divergence, around) : []),
    ...formatRows([...buildCoverageRows(result), ...more], around.colors),
    formatConformLastLine(result, around.colors),
  ];
};

/** What a run that was watched came to. */
export const formatRunReport = (
  target: string,
  report: RunReport,
  around: ConformanceContext,
): string[] => {
  const { outcome, steps } = report;
  const divergence =
    outcome.verdict === "conforms" ? [] : formatDivergence(outcome.divergence, around);
  const verdict = colorVerdict(outcome.verdict, around.colors);
  return [
    target,
    ...divergence,
    ...formatRows(buildCoverageRows(report), around.colors),
    `${verdict} ${target} steps=${steps} specStates=${report.specStates}`,
  ];
};

const buildCoverageRows = ({
  actions,
  neverMatched,
  sensitivity,
  insensitive,
  unseen,
  mostCandidates,
}: Coverage): Row[] => {
  const matched = Object.entries(actions).filter(([, count]) => count.matched > 0);
  const noticed = Object.entries(sensitivity).filter(([, { rejected }]) => rejected > 0);
  return [
    ["matched", matched.map(([name, count]) => `${name} ${formatMatchCount(count)}`).join(", ")],
    ["never", neverMatched.join(", ")],
    [
      "noticed",
      noticed
        .map(([field, { rejected, perturbed }]) => `${field} ${formatPercent(rejected, perturbed)}`)
        .join(", "),
    ],
    ["missed", insensitive.join(", ")],
    ["unseen", unseen.join(", ")],
    ["at once", mostCandidates > 1 ? `up to ${mostCandidates} candidates` : undefined],
  ];
};

const formatMatchCount = ({ matched, certain }: Coverage["actions"][string]): string =>
  certain === matched ? `${matched}` : `${matched} (${certain} for certain)`;

const formatPercent = (part: number, whole: number): string =>
  `${Math.floor((100 * part) / whole)} %`;

const colorVerdict = (verdict: ConformResult["verdict"], paint: Colors): string => {
  const colour = { conforms: paint.good, diverges: paint.bad, inconclusive: paint.unsure }[verdict];
  return colour(verdict);
};

const formatConformLastLine = (
  {
    verdict,
    target,
    states,
    transitions,
    product,
    specStates,
    depth,
    seconds,
    divergence,
  }: ConformResult,
  paint: Colors,
) => {
  const kind = divergence ? ` class=${divergence.class}` : "";
  const counts = `states=${states} transitions=${transitions} product=${product} specStates=${specStates} depth=${depth}`;
  return `${colorVerdict(verdict, paint)} ${target} ${counts} seconds=${seconds.toFixed(1)}${kind}`;
};

/** What came of leading an implementation along every step of a spec. */
export const formatToursResult = (result: ToursResult, around: ConformanceContext): string[] => {
  const {
    target,
    verdict,
    states,
    edges,
    replayed,
    notOffered,
    unreached,
    tests,
    steps,
    seconds,
    neverOffered,
    refusals,
  } = result;
  const colour = {
    conforms: around.colors.good,
    diverges: around.colors.bad,
    inconclusive: around.colors.unsure,
  }[verdict];
  const counts = `states=${states} edges=${edges} replayed=${replayed} tests=${tests} steps=${steps} seconds=${seconds.toFixed(1)}`;
  return [
    target,
    ...formatTourDivergence(result, around),
    ...formatRows(
      [
        [
          "refused",
          notOffered > 0 ? `${notOffered} edges; ${unreached} lie behind them alone` : undefined,
        ],
        ["", refusals.map(formatRefusal).join("\n")],
        ["never", neverOffered.join(", ")],
        [
          "unknown",
          result.because === "nothing-observed"
            ? "the view showed no variable, so nothing was checked"
            : undefined,
        ],
      ],
      around.colors,
    ),
    `${colour(verdict)} ${target} ${counts}`,
  ];
};

const formatRefusal = ({ action, why, edges }: Refusal): string =>
  `${edges} ${action}${why === "" ? "" : `: ${why}`}`;

const formatTourDivergence = (
  { divergence }: ToursResult,
  { spec, colors: paint }: ConformanceContext,
): string[] => {
  if (!divergence) return [];
  const width = String(divergence.steps.length).length;
  const title = (i: number, text: string) => `  ${String(i).padStart(width)}  ${text}`;
  let before = divergence.start;
  const steps = divergence.steps.flatMap(({ action, args, seen }, i) => {
    const lines = formatFieldChanges(before, seen, spec);
    before = seen;
    return [
      title(i + 1, formatAction(action, args)),
      ...indent(lines.length > 0 ? lines : ["(nothing that is observed changes)"], 6 + width),
    ];
  });
  const differences = divergence.differences.map(({ path, observed, spec: there, foreign }) => {
    const seen =
      foreign === undefined
        ? formatValueAtPath(spec, path, observed)
        : `${formatValue(observed)} (${foreign})`;
    return `${path}: observed ${seen}, in the spec ${there === undefined ? "nothing of that name" : formatValueAtPath(spec, path, there)}`;
  });
  return [
    title(0, "initially"),
    ...indent(formatFields(divergence.start, spec), 6 + width),
    ...steps,
    `  ${paint.bad("×")} the spec comes out otherwise`,
    ...indent(differences, 4),
  ];
};

type AnyInstance = Instance<AnySpec>;

/** What came of `conforms`, for a reader: the run to a divergence and what the spec allows there; or what was matched, and how often. */
export const conformanceText = (instance: AnyInstance, result: ConformResult): string =>
  formatConformResult(result, createPlainContext(instance)).join("\n");

/** What a run came to that was followed by `watch` or by a `Matcher`: the divergence with the steps before it; or what was matched. */
export const runText = (instance: AnyInstance, report: RunReport): string =>
  formatRunReport(instance.target, report, createPlainContext(instance)).join("\n");

/** What came of `replayTours`: the test that the implementation fails and where it differs; or how much of the graph it was led along. */
export const toursText = (instance: AnyInstance, result: ToursResult): string =>
  formatToursResult(result, createPlainContext(instance)).join("\n");

const createPlainContext = (instance: AnyInstance): ConformanceContext => ({
  colors: NO_COLORS,
  spec: instance.spec,
  locateError: (stack) => findThrowLocation(stack, process.cwd()),
  findOriginal: createOriginalTextFinder(findInstanceModule(instance)),
});

/** The run as far as the spec could follow, why it could not go on, and where that stands in the log. */
export const formatLogResult = (
  { target }: Instance<AnySpec>,
  result: LogResult,
  around: ConformanceContext,
): string[] => {
  const { verdict, divergence, at, waiting = [], because, steps } = result;
  const outcome = (divergence ? { verdict, divergence } : { verdict: "conforms" }) as Outcome;
  const told = formatRunReport(target, { ...result, outcome }, around).slice(0, -1);
  const colour = {
    conforms: around.colors.good,
    diverges: around.colors.bad,
    inconclusive: around.colors.unsure,
  }[verdict];
  return [
    ...told,
    ...(at ? [formatLogLine(at)] : []),
    ...waiting.map((line) => `  not possible yet either: ${formatLogLine(line)}`),
    ...(because === undefined ? [] : [because]),
    `${colour(verdict)} ${target} steps=${steps} specStates=${result.specStates}${divergence ? ` class=${divergence.class}` : ""}`,
  ];
};

const MAX_LOG_LINE_LENGTH = 200;

const formatLogLine = ({ file, line, text }: LogLine): string =>
  printable(
    `${file}:${line}: ${text.length > MAX_LOG_LINE_LENGTH ? `${text.slice(0, MAX_LOG_LINE_LENGTH - 1)}…` : text}`,
  );
