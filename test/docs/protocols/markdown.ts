// Small helpers for writing Markdown that GitHub and the site render alike.

/** Escapes a comment from the source, and leaves its code spans as they are. */
export const escapeText = (text: string): string =>
  text
    .split(/(`[^`]*`)/)
    .map((part, i) => (i % 2 === 1 ? part : part.replace(/[*_]/g, "\\$&").replaceAll("<", "&lt;")))
    .join("");

export const formatNames = (names: Iterable<string>): string =>
  [...names].map((name) => `\`${name}\``).join(", ");

/** Lists names in a sentence, as in "`a`, `b` and `c`". */
export const joinNames = (names: readonly string[]): string =>
  new Intl.ListFormat("en-GB").format(names.map((name) => `\`${name}\``));

/** `alignments` has `--:` for a column of numbers. A bar in a cell would end it, so it is escaped. */
export const formatTable = (
  headings: readonly string[],
  rows: readonly (readonly string[])[],
  alignments: readonly string[] = headings.map(() => "---"),
): string =>
  [headings, alignments, ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`)
    .join("\n");

export const formatList = (items: readonly string[]): string =>
  items.map((item) => `- ${item}`).join("\n");

export const joinParagraphs = (paragraphs: readonly (string | false | undefined)[]): string =>
  paragraphs.filter(Boolean).join("\n\n");
