import type { AnySpec, Instance } from "../../specs/language/index.ts";
import type { LogLine, LogResult } from "../conform/logs/follow-log.ts";
import type { Outcome } from "../conform/run-follower.ts";
import { printable } from "../history/printable.ts";
import { formatRunReport } from "./conform-lines.ts";
import type { ConformanceContext } from "./conform-surroundings.ts";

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
