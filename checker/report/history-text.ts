import { formatDependencies, formatTimeline } from "../history/format-operations.ts";
import type { HistoryResult, Violation } from "../history/history-result.ts";
import { printable } from "../history/printable.ts";
import { showValue } from "../history/values.ts";
import { type Colors, NO_COLORS } from "./colors.ts";

/** What came of `checkHistory`, for a reader: the operations that break the promise, drawn over time, and a last line that greps. */
export const historyText = (result: HistoryResult<string>, name = "history"): string =>
  formatHistoryResult(result, name, NO_COLORS).join("\n");

export const formatHistoryResult = (
  result: HistoryResult<string>,
  name: string,
  paint: Colors,
): string[] => {
  const {
    verdict,
    model,
    operations,
    unknown,
    consistency,
    violations,
    notes = [],
    seconds,
  } = result;
  const says = { holds: paint.good, violated: paint.bad, incomplete: paint.unsure }[verdict];
  return [
    ...violations.flatMap((violation) => formatViolation(violation, paint)),
    ...notes.map(printable),
    [
      says(verdict),
      printable(name),
      `model=${model}`,
      `operations=${operations}`,
      ...(unknown > 0 ? [`unknown=${unknown}`] : []),
      ...Object.entries(consistency).map(([asked, answer]) => `${asked}=${answer}`),
      `seconds=${seconds.toFixed(1)}`,
    ].join(" "),
  ];
};

const formatViolation = (violation: Violation, paint: Colors): string[] => {
  const { consistency, anomaly, why, key, operations, dependencies } = violation;
  // The dependencies below say why.
  const what = dependencies
    ? (anomaly ?? "a cycle of dependencies")
    : anomaly === undefined
      ? why
      : `${anomaly}: ${why}`;
  const about = key === undefined ? "" : ` (key ${printable(showValue(key))})`;
  return [
    `${paint.bad("×")} ${consistency}: ${printable(what)}${about}`,
    ...formatTimeline(operations).map((line) => `    ${line}`),
    ...formatDependencies(violation).map((line) => `    ${printable(line)}`),
  ];
};
