// Recovers source text as its author wrote it. The text of a running function has been through a
// compiler, which changes spacing, quotes and names.
import { readModuleSources } from "../../loader/source-text.ts";

const OPENING = "([{";
const CLOSING = ")]}";

/** Returns an entry of an object literal, from its key to the comma or bracket that ends it. */
export const sliceEntry = (text: string, start: number): string =>
  text.slice(start, findEntryEnd(text, start));

/** Like `sliceEntry`, but removes the indentation of the entry's first line from the others. */
export const sliceDedentedEntry = (text: string, start: number): string => {
  const line = text.slice(text.lastIndexOf("\n", start) + 1);
  return dedent(sliceEntry(text, start), line.length - line.trimStart().length);
};

const findEntryEnd = (text: string, start: number): number => {
  let depth = 0;
  for (let i = start; i < text.length; i++) {
    const skipped = skipStringOrComment(text, i);
    if (skipped > i) i = skipped - 1;
    else if (OPENING.includes(text[i])) depth++;
    else if (CLOSING.includes(text[i]) && --depth < 0) return i;
    else if (depth === 0 && (text[i] === "," || text[i] === ";")) return i;
  }
  return text.length;
};

/**
 * Returns the end of the string or comment that starts at `i`, or `i` if there is none. Regular
 * expression literals are not recognized.
 */
const skipStringOrComment = (text: string, i: number): number => {
  const end = (mark: string, from: number) => {
    const found = text.indexOf(mark, from);
    return found < 0 ? text.length : found + mark.length;
  };
  if (text.startsWith("//", i)) return end("\n", i);
  if (text.startsWith("/*", i)) return end("*/", i + 2);
  if (!"\"'`".includes(text[i])) return i;
  let close = i + 1;
  while (close < text.length && text[close] !== text[i]) close += text[close] === "\\" ? 2 : 1;
  return close + 1;
};

const dedent = (text: string, indent: number): string =>
  text
    .trimEnd()
    .split("\n")
    .map((line, i) => (i > 0 && line.slice(0, indent).trim() === "" ? line.slice(indent) : line))
    .join("\n");

/**
 * Finds the body of a compiled arrow function in the source. The comparison ignores what a compiler
 * changes: whitespace, parentheses, the kind of quotes, and trailing commas.
 */
export const findOriginalText = (predicate: string, source: string): string | undefined =>
  findBody(predicate, source) ?? findBody(undoRenaming(predicate, source), source);

/** A compiler renames a parameter `n` to `n2` if another `n` is in scope. */
const undoRenaming = (predicate: string, source: string): string =>
  predicate.replace(/\b([A-Za-z_]+)\d+\b/g, (name, written) =>
    new RegExp(`\\b${name}\\b`).test(source) ? name : written,
  );

const findBody = (predicate: string, source: string): string | undefined => {
  const body = normalize(predicate.replace(/^[^=]*=>/, "")).text;
  const whole = normalize(source);
  const at = body === "" ? -1 : whole.text.indexOf(body);
  if (at < 0) return undefined;
  return sliceBalanced(source, whole.offsets[at], whole.offsets[at + body.length - 1] + 1);
};

/** Strips what a compiler may change. `offsets` maps each remaining character back to `text`. */
const normalize = (text: string) => {
  const offsets: number[] = [];
  let normalized = "";
  for (let i = 0; i < text.length; i++) {
    if (/[\s();]/.test(text[i]) || isNonNullAssertion(text, i)) continue;
    if (text[i] === "," && /^[\s)]*[)\]}]/.test(text.slice(i + 1))) continue;
    // The compiler turns 1_000 into 1000.
    if (text[i] === "_" && /\d/.test(text[i - 1] ?? "") && /\d/.test(text[i + 1] ?? "")) continue;
    const escape = text[i] === "\\" ? ESCAPE.exec(text.slice(i, i + 10)) : null;
    const letters = escape === null ? text[i] : decodeEscape(escape[0]);
    for (const letter of letters.split("")) {
      normalized += /['`]/.test(letter) ? '"' : letter;
      offsets.push(i);
    }
    if (escape !== null) i += escape[0].length - 1;
  }
  return { text: normalized, offsets };
};

const ESCAPE = /^\\(?:x([0-9a-f]{2})|u([0-9a-f]{4})|u\{([0-9a-f]{1,6})\})/i;

const decodeEscape = (escape: string): string => {
  const [, byte, unit, point] = ESCAPE.exec(escape) ?? [];
  const code = Number.parseInt(byte ?? unit ?? point, 16);
  // Control characters stay escaped.
  return code < 0x20 || (code >= 0x7f && code < 0xa0) || code > 0x10ffff
    ? escape
    : String.fromCodePoint(code);
};

/** Undoes a compiler's escapes: `"gr\xFCn"` becomes `"grün"`. */
export const decodeEscapes = (text: string): string =>
  text.replace(new RegExp(ESCAPE.source.slice(1), "gi"), decodeEscape);

/** Detects TypeScript's postfix `!`, which the compiler removes. A negation is a prefix. */
const isNonNullAssertion = (text: string, i: number): boolean =>
  text[i] === "!" && /[\w)\]]/.test(text[i - 1] ?? "") && /[\s.,;)\]]/.test(text[i + 1] ?? " ");

/** Extends a slice on either side until its parentheses are balanced. */
const sliceBalanced = (text: string, start: number, end: number): string => {
  let [from, to] = [start, end];
  const count = (mark: string) => text.slice(from, to).split(mark).length - 1;
  while (count("(") > count(")") && /^[\s,!]*\)/.test(text.slice(to)))
    to = text.indexOf(")", to) + 1;
  while (count(")") > count("(") && /\(\s*$/.test(text.slice(0, from)))
    from = text.lastIndexOf("(", from - 1);
  return text.slice(from, to).replace(/\s+/g, " ").trim();
};

/** Returns the source text of a compiled condition, or undefined if it is not found. */
export type OriginalTextFinder = (condition: string) => string | undefined;

/** Searches the text of the spec's module and its imports. */
export const createOriginalTextFinder = (module: string | undefined): OriginalTextFinder => {
  if (module === undefined) return () => undefined;
  let texts: readonly string[] | undefined;
  return (condition) => {
    texts ??= readModuleSources(module).map(({ text }) => text);
    for (const text of texts) {
      const found = findOriginalText(condition, text);
      if (found !== undefined) return found;
    }
    return undefined;
  };
};
