import type { AnySpec, Instance } from "../../specs/language/index.ts";
import type { Outcome } from "../conform/follower.ts";
import type { LogLine, LogResult } from "../conform/logs/log-result.ts";
import { printable } from "../history/printable.ts";
import { runLines } from "./conform-lines.ts";
import type { ConformSurroundings } from "./conform-surroundings.ts";

/** The run as far as the spec could follow, why it could not go on, and where that stands in the log. */
export const logLines = (
  { target }: Instance<AnySpec>,
  result: LogResult,
  around: ConformSurroundings,
): string[] => {
  const { verdict, divergence, at, waiting = [], because, steps } = result;
  const outcome = (divergence ? { verdict, divergence } : { verdict: "conforms" }) as Outcome;
  const told = runLines(target, { ...result, outcome }, around).slice(0, -1);
  const colour = {
    conforms: around.paint.good,
    diverges: around.paint.bad,
    inconclusive: around.paint.unsure,
  }[verdict];
  return [
    ...told,
    ...(at ? [placeText(at)] : []),
    ...waiting.map((line) => `  not possible yet either: ${placeText(line)}`),
    ...(because === undefined ? [] : [because]),
    `${colour(verdict)} ${target} steps=${steps} specStates=${result.specStates}${divergence ? ` class=${divergence.class}` : ""}`,
  ];
};

const WIDEST = 200;

const placeText = ({ file, line, text }: LogLine): string =>
  printable(`${file}:${line}: ${text.length > WIDEST ? `${text.slice(0, WIDEST - 1)}…` : text}`);
