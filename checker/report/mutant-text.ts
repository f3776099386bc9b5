// The text output of `quorate mutants --auto`.
import { match } from "ts-pattern";
import type { MutantResult } from "../check/mutants.ts";
import type {
  AutoMutantResult,
  AutoMutantSummary,
  SurvivorKind,
} from "../check/mutation/results.ts";
import type { Colors } from "./colors.ts";
import { escapeControlCharacters, formatCount } from "./text-layout.ts";

/** What became of a mutant, in a word. */
export type MutantStatus = "killed" | "survived" | "differs" | "incomplete" | "error";

export const getMutantStatus = ({
  verdict,
  base,
  killed,
  asPromised,
}: MutantResult): MutantStatus => {
  if (verdict === "error" || base === "error") return "error";
  if (asPromised) return "killed";
  if (verdict === "incomplete" || base === "incomplete") return "incomplete";
  // Noticed, but not as it was promised: elsewhere, later, or along with what is not listed.
  return killed || verdict !== "verified" ? "differs" : "survived";
};

type MutantNames = Pick<MutantResult, "target" | "mutant" | "breaks">;

export interface ColumnWidths {
  readonly target: number;
  readonly mutant: number;
  readonly breaks: number;
}

/** How wide a table of these mutants is, so that its rows can be printed one by one. */
export const measureColumns = (mutants: readonly MutantNames[]): ColumnWidths => {
  const widest = (name: keyof MutantNames) =>
    Math.max(0, ...mutants.map((mutant) => mutant[name].length));
  return { target: widest("target"), mutant: widest("mutant") + 2, breaks: widest("breaks") };
};

/** A row for a mutant; below it, what is not as promised. */
export const formatMutantResult = (
  result: MutantResult,
  columns: ColumnWidths,
  paint: Colors,
): string[] => {
  const { target, mutant, breaks, states, seconds, also, message } = result;
  const fate = getMutantStatus(result);
  const row = [
    getStatusColor(fate, paint)(fate.padEnd(STATUS_WIDTH)),
    target.padEnd(columns.target),
    `"${mutant}"`.padEnd(columns.mutant),
    breaks.padEnd(columns.breaks),
    formatDetection(result).padEnd(DETECTION_WIDTH),
    paint.dim(`states=${states} seconds=${seconds.toFixed(1)}`),
    ...(also.found.length > 0 ? [`also ${also.found.join(", ")}`] : []),
  ];
  return [
    row.join("  ").trimEnd(),
    ...(message === undefined
      ? []
      : message.split("\n").map((line, i) => `${i === 0 ? "  × " : "    "}${line}`)),
  ];
};

const STATUS_WIDTH = "incomplete".length;
const DETECTION_WIDTH = "after 10 actions".length;

const formatDetection = ({ verdict, foundAfter }: MutantResult): string => {
  // What was found then is an error, and no violation.
  if (foundAfter !== undefined && verdict !== "error")
    return `after ${formatCount(foundAfter, "action")}`;
  return verdict === "unwitnessed" ? "never reached" : verdict;
};

const getStatusColor = (fate: MutantStatus, paint: Colors) =>
  match(fate)
    .with("killed", () => paint.good)
    .with("survived", "differs", "error", () => paint.bad)
    .with("incomplete", () => paint.unsure)
    .exhaustive();

/** The last line: `killed 9 of 10 mutants as promised`. */
export const formatMutantSummary = (fates: readonly MutantStatus[], all: number): string =>
  `killed ${fates.filter((fate) => fate === "killed").length} of ${formatCount(all, "mutant")} as promised`;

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
