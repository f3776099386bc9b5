// Formats the result of checking a history of client operations.
import { formatDependencies, formatTimeline } from "../history/format-operations.ts";
import type { HistoryResult, Violation } from "../history/history-result.ts";
import { printable } from "../history/printable.ts";
import { showValue } from "../history/values.ts";
import { type Colors, NO_COLORS } from "./colors.ts";

/**
 * Formats the result of `checkHistory` as text: a timeline of the operations in each violation, and
 * a last line that is stable for scripts. `name` labels the history in that line.
 */
export const historyText = (result: HistoryResult<string>, name = "history"): string =>
  formatHistoryResult(result, name, NO_COLORS).join("\n");

export const formatHistoryResult = (
  result: HistoryResult<string>,
  name: string,
  colors: Colors,
): string[] => {
  const {
    verdict,
    model,
    operations,
    unknown,
    consistency,
    violations,
    notes = [],
    assumptions = [],
    seconds,
  } = result;
  const color = { holds: colors.good, violated: colors.bad, incomplete: colors.unsure }[verdict];
  return [
    ...violations.flatMap((violation) => formatViolation(violation, colors)),
    ...notes.map(printable),
    ...assumptions.map((sentence) => `  assumes  ${printable(sentence)}`),
    [
      color(verdict),
      printable(name),
      `model=${model}`,
      `operations=${operations}`,
      ...(unknown > 0 ? [`unknown=${unknown}`] : []),
      ...Object.entries(consistency).map(([level, outcome]) => `${level}=${outcome}`),
      `seconds=${seconds.toFixed(1)}`,
    ].join(" "),
  ];
};

const formatViolation = (violation: Violation, colors: Colors): string[] => {
  const { consistency, anomaly, why, key, operations, dependencies } = violation;
  // If there are dependencies, they are printed below and replace the explanation.
  const summary = dependencies
    ? (anomaly ?? "a cycle of dependencies")
    : anomaly === undefined
      ? why
      : `${anomaly}: ${why}`;
  const keyNote = key === undefined ? "" : ` (key ${printable(showValue(key))})`;
  return [
    `${colors.bad("×")} ${consistency}: ${printable(summary)}${keyNote}`,
    ...formatTimeline(operations).map((line) => `    ${line}`),
    ...formatDependencies(violation).map((line) => `    ${printable(line)}`),
  ];
};
