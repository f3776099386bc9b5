// The text output of `quorate mutants --auto`.
import type {
  AutoMutantResult,
  AutoMutantSummary,
  SurvivorKind,
} from "../check/mutation/results.ts";
import type { Colors } from "./paint.ts";
import { escapeControlCharacters } from "./printable.ts";
import { formatCount } from "./words.ts";

const MAX_SOURCE_LENGTH = 110;

const SURVIVOR_NOTES: Record<SurvivorKind, string> = {
  "never-run": "no instance runs this code",
  "same-counts": "same number of states and steps",
  fewer: "fewer states or steps",
  more: "more states or steps",
};

const toOneLine = (source: string): string => {
  const line = escapeControlCharacters(source.replace(/\s+/g, " "));
  return line.length > MAX_SOURCE_LENGTH ? `${line.slice(0, MAX_SOURCE_LENGTH - 1)}…` : line;
};

/** Describes a mutant that survived or is undecided. A killed one needs no attention, and has no lines. */
export const formatAutoMutant = (result: AutoMutantResult, paint: Colors): string[] => {
  if (result.outcome === "killed") return [];
  const { file, line, column, operator, original, replacement } = result;
  const [label, note] =
    result.outcome === "survived"
      ? [paint.bad("survived"), SURVIVOR_NOTES[result.kind]]
      : [paint.unsure("undecided"), escapeControlCharacters(`${result.target}: ${result.message}`)];
  return [
    `${label}  ${escapeControlCharacters(file)}:${line}:${column}  ${operator}  ${paint.dim(`(${note})`)}`,
    `  - ${toOneLine(original)}`,
    ...(operator === "drop-statement" ? [] : [`  + ${toOneLine(replacement)}`]),
  ];
};

/** Ends with the kill rate: `paxos: killed 38 of 40 mutants (95%), 2 survived, 0 undecided`. */
export const formatAutoSummary = (summary: AutoMutantSummary): string[] => {
  const { spec, mutants, killed, survived, undecided, instances, leftOut, maxStates } = summary;
  if (instances.length === 0)
    return [
      escapeControlCharacters(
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
    `${spec}: killed ${killed} of ${formatCount(mutants, "mutant")}${rate}, ${survived} survived, ${undecided} undecided${notRun > 0 ? `, ${notRun} not run` : ""}`,
  ].map(escapeControlCharacters);
};
