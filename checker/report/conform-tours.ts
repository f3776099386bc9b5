import type { Refusal, ToursResult } from "../conform/tours/replay-tours.ts";
import { formatFieldChanges, formatFields, formatValueAtPath } from "./conform-fields.ts";
import type { ConformanceContext } from "./conform-surroundings.ts";
import { formatRows, indent } from "./rows.ts";
import { formatAction, formatValue } from "./value-text.ts";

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
    groupRefusals: refusals,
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
