// What came of holding an implementation against its spec, a block a result.
import type { ConformResult, Inconclusive } from "../conform/conform-result.ts";
import type { Coverage } from "../conform/coverage.ts";
import type { RunReport } from "../conform/watch.ts";
import { formatDivergence } from "./conform-divergence.ts";
import type { ConformanceContext } from "./conform-surroundings.ts";
import type { Colors } from "./paint.ts";
import { formatRows, type Row } from "./rows.ts";
import { formatCount, formatList } from "./words.ts";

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
