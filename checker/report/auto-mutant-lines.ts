// The text output of `quorate mutants --auto`.
import type {
  AutoMutantResult,
  AutoMutantSummary,
  SurvivorKind,
} from "../check/mutation/results.ts";
import type { Paint } from "./paint.ts";
import { printable } from "./printable.ts";
import { counted } from "./words.ts";

const MAX_SOURCE_LENGTH = 110;

const SURVIVOR_NOTES: Record<SurvivorKind, string> = {
  "never-run": "no instance runs this code",
  "same-counts": "same number of states and steps",
  fewer: "fewer states or steps",
  more: "more states or steps",
};

const oneLine = (source: string): string => {
  const line = printable(source.replace(/\s+/g, " "));
  return line.length > MAX_SOURCE_LENGTH ? `${line.slice(0, MAX_SOURCE_LENGTH - 1)}…` : line;
};

/** Describes a mutant that survived or is undecided. A killed one needs no attention, and has no lines. */
export const autoMutantLines = (result: AutoMutantResult, paint: Paint): string[] => {
  if (result.outcome === "killed") return [];
  const { file, line, column, operator, original, replacement } = result;
  const [label, note] =
    result.outcome === "survived"
      ? [paint.bad("survived"), SURVIVOR_NOTES[result.kind]]
      : [paint.unsure("undecided"), printable(`${result.target}: ${result.message}`)];
  return [
    `${label}  ${printable(file)}:${line}:${column}  ${operator}  ${paint.dim(`(${note})`)}`,
    `  - ${oneLine(original)}`,
    ...(operator === "drop-statement" ? [] : [`  + ${oneLine(replacement)}`]),
  ];
};

/** Ends with the kill rate: `paxos: killed 38 of 40 mutants (95%), 2 survived, 0 undecided`. */
export const autoSummaryLines = (summary: AutoMutantSummary): string[] => {
  const { spec, mutants, killed, survived, undecided, instances, leftOut, maxStates } = summary;
  if (instances.length === 0)
    return [
      printable(
        `${spec}: no instance can be checked within the limits (${maxStates} states). Raise them, or add a smaller instance.`,
      ),
    ];
  const rate = mutants === 0 ? "" : ` (${Math.floor((100 * killed) / mutants)}%)`;
  const notRun = mutants - killed - survived - undecided;
  return [
    `checked on ${instances.join(", ")}`,
    ...(leftOut.length > 0
      ? [`left out, too large for the limits (${maxStates} states): ${leftOut.join(", ")}`]
      : []),
    `${spec}: killed ${killed} of ${counted(mutants, "mutant")}${rate}, ${survived} survived, ${undecided} undecided${notRun > 0 ? `, ${notRun} not run` : ""}`,
  ].map(printable);
};
