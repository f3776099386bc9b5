import { match } from "ts-pattern";
import type { MutantResult } from "../check/mutants.ts";
import type { Colors } from "./paint.ts";
import { formatCount } from "./words.ts";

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
