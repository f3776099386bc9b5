// Helpers for laying out text: labeled rows, indentation, counts and lists.
import { escapeControlCharacters, escapeLines } from "../../specs/language/text/escape-text.ts";
import type { Colors } from "./colors.ts";

export { escapeControlCharacters };

/**
 * Turns the lines of a report into its text. Names, reasons and messages come from a user's spec, so
 * this escapes whatever they could do to a terminal or a CI log.
 */
export const joinReport = (lines: readonly string[]): string => escapeLines(lines.join("\n"));

/** A label and its text. A row without text is omitted. */
export type Row = readonly [label: string, text: string | undefined];

/** Aligns rows in two columns, with dimmed labels. A multi-line text stays in its column. */
export const formatRows = (rows: readonly Row[], colors: Colors, minLabelWidth = 7): string[] => {
  const shown = rows.filter(
    (row): row is readonly [string, string] => row[1] !== undefined && row[1] !== "",
  );
  const width = Math.max(...shown.map(([label]) => label.length), minLabelWidth);
  return shown.flatMap(([label, text]) =>
    text
      .split("\n")
      .map(
        (line, i) => `  ${i === 0 ? colors.dim(label.padEnd(width)) : " ".repeat(width)}  ${line}`,
      ),
  );
};

/** A label, and ever shorter texts for it. Without any, the row is omitted. */
export type Wordings = readonly [label: string, texts: readonly string[]];

const MAX_COLUMNS = 100;

/** Gives each row its longest text that fits on one line, or else its last. */
export const fitRows = (rows: readonly Wordings[]): Row[] => {
  const shown = rows.filter(([, texts]) => texts.length > 0);
  const room = MAX_COLUMNS - Math.max(...shown.map(([label]) => `  ${label}  `.length));
  return shown.map(([label, texts]) => {
    const escaped = texts.map(escapeControlCharacters);
    return [label, escaped.find((text) => text.length <= room) ?? escaped.at(-1)];
  });
};

/** For example "a, b and c". */
export const joinNames = (names: readonly string[]): string =>
  names.length <= 1 ? names.join() : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;

export const indent = (lines: readonly string[], spaces: number): string[] =>
  lines.map((line) => `${" ".repeat(spaces)}${line}`);

/** Formats a count with its noun: "1 state", "2 states". */
export const formatCount = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? "" : "s"}`;

/** Joins names with commas. A long list ends with "and N more". */
export const formatList = (names: readonly string[], maxNames = 8): string =>
  names.length <= maxNames
    ? names.join(", ")
    : `${names.slice(0, maxNames).join(", ")} and ${names.length - maxNames} more`;
