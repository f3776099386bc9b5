import type { Colors } from "./colors.ts";

/** A label and what it is about; a row without a text is left out. */
export type Row = readonly [label: string, text: string | undefined];

/** Labels in a column of their own, dim since every block has the same; a text of several lines stays in its column. */
export const formatRows = (given: readonly Row[], paint: Colors): string[] => {
  const shown = given.filter(
    (row): row is readonly [string, string] => row[1] !== undefined && row[1] !== "",
  );
  const width = Math.max(...shown.map(([label]) => label.length), 7);
  return shown.flatMap(([label, text]) =>
    text
      .split("\n")
      .map(
        (line, i) => `  ${i === 0 ? paint.dim(label.padEnd(width)) : " ".repeat(width)}  ${line}`,
      ),
  );
};

export const indent = (lines: readonly string[], by: number): string[] =>
  lines.map((line) => `${" ".repeat(by)}${line}`);

/** A name as words: `commitNeedsAll` reads "commit needs all". */
export const splitIntoWords = (name: string): string =>
  name
    .replace(/([a-z0-9])([A-Z])/g, "$1 $2")
    .replace(/[-_]+/g, " ")
    .toLowerCase();

/** A count with its noun: "1 state", "2 states". */
export const formatCount = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? "" : "s"}`;

/** The first names of a long list, and how many more there are. */
export const formatList = (names: readonly string[], most = 8): string =>
  names.length <= most
    ? names.join(", ")
    : `${names.slice(0, most).join(", ")} and ${names.length - most} more`;

/** Signs that move the cursor, colour a terminal or turn round the text beside them, written out: a name stays a name. */
export const escapeControlCharacters = (text: string): string =>
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what it is about.
  text.replace(/[\u0000-\u001f\u007f-\u009f\u2028-\u202e\u2066-\u2069]/g, (sign) => {
    const short = JSON.stringify(sign).slice(1, -1);
    return short === sign ? `\\u${sign.charCodeAt(0).toString(16).padStart(4, "0")}` : short;
  });
