// Fits the text of a finding into a CI service's limit, without losing the reason or the last steps.
import { type FindingText, listFindingLines } from "./findings.ts";

const GAP = "  … (the log has the rest)";

const measure = (lines: readonly string[]): number =>
  lines.reduce((sum, line) => sum + line.length + 1, 0);

const keepStart = (lines: readonly string[], maxLength: number): string[] => {
  let length = 0;
  const count = lines.findIndex((line) => (length += line.length + 1) > maxLength);
  return count < 0 ? [...lines] : lines.slice(0, count);
};

/** Leaves out the middle of the lines. `startLength` of `maxLength` go to their start. */
const cutMiddle = (
  lines: readonly string[],
  maxLength: number,
  startLength: number,
): readonly string[] => {
  if (measure(lines) <= maxLength) return lines;
  const start = [...keepStart(lines, startLength), GAP];
  return [...start, ...keepStart(lines.toReversed(), maxLength - measure(start)).reverse()];
};

/** If the text is too long, the final state goes first, and then the first steps. */
export const shortenFinding = (text: FindingText, maxLength: number): string[] => {
  const whole = listFindingLines(text);
  if (measure(whole) <= maxLength) return whole;
  // One huge value must not crowd out the lines around it.
  const maxLineLength = Math.floor(maxLength / 8);
  const clip = (line: string) =>
    line.length > maxLineLength ? `${line.slice(0, maxLineLength)}…` : line;
  const steps = text.traceLines.map(clip);
  const room = maxLength - Math.min(measure(steps), maxLength / 3);
  // The reasons follow the property's source, so a long explanation keeps both of its ends.
  const explanation = cutMiddle((text.explanation ?? []).map(clip), room, room / 2);
  return [...cutMiddle(steps, maxLength - measure(explanation), 0), ...explanation];
};
