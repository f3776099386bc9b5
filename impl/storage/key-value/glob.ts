// Matches keys against Redis's glob patterns: `*`, `?`, `[a-z]`, `[^a-z]`, and `\` to escape a
// character.
import { textToBytes } from "./binary-text.ts";

/** A token that matches one byte, and the position in the pattern after it. */
interface Token {
  readonly fits: (byte: number) => boolean;
  readonly next: number;
}

const ESCAPE = "\\";

/** Parses a character class. An unclosed one extends to the end of the pattern. */
const parseClass = (pattern: string, start: number): Token => {
  const isNegated = pattern[start + 1] === "^";
  const ranges: (readonly [number, number])[] = [];
  let at = start + (isNegated ? 2 : 1);
  for (; at < pattern.length && pattern[at] !== "]"; at++) {
    if (pattern[at] === ESCAPE && at + 1 < pattern.length) at++;
    const first = pattern.charCodeAt(at);
    const isRange = pattern[at + 1] === "-" && at + 2 < pattern.length;
    if (isRange) at += 2;
    const last = pattern.charCodeAt(at);
    ranges.push([Math.min(first, last), Math.max(first, last)]);
  }
  return {
    fits: (byte) => ranges.some(([min, max]) => byte >= min && byte <= max) !== isNegated,
    next: at + 1,
  };
};

const parseToken = (pattern: string, at: number): Token => {
  if (pattern[at] === "?") return { fits: () => true, next: at + 1 };
  if (pattern[at] === "[") return parseClass(pattern, at);
  const start = pattern[at] === ESCAPE && at + 1 < pattern.length ? at + 1 : at;
  const code = pattern.charCodeAt(start);
  return { fits: (byte) => byte === code, next: start + 1 };
};

type Pattern = readonly (Token["fits"] | "*")[];

const parsePattern = (pattern: string): Pattern => {
  const parts: (Token["fits"] | "*")[] = [];
  for (let at = 0; at < pattern.length; ) {
    if (pattern[at] === "*") {
      parts.push("*");
      at++;
    } else {
      const { fits, next } = parseToken(pattern, at);
      parts.push(fits);
      at = next;
    }
  }
  return parts;
};

const toLatin1 = (text: string): string => textToBytes(text).toString("latin1");

/** Returns printable ASCII with which every matching key begins. */
export const getLiteralPrefix = (pattern: string): string =>
  pattern.slice(0, pattern.search(/[*?[\\]|[^ -~]|$/));

/** Compiles a pattern. Matching backtracks only to the last star, so it is never exponential. */
export const compileGlob = (pattern: string): ((name: string) => boolean) => {
  const parts = parsePattern(toLatin1(pattern));
  return (name) => {
    const bytes = toLatin1(name);
    let [at, byte, star, starByte] = [0, 0, -1, 0];
    while (byte < bytes.length) {
      const part = parts[at];
      if (part === "*") [star, starByte, at] = [at, byte, at + 1];
      else if (part?.(bytes.charCodeAt(byte))) [at, byte] = [at + 1, byte + 1];
      else if (star >= 0) [at, byte] = [star + 1, ++starByte];
      else return false;
    }
    return parts.slice(at).every((part) => part === "*");
  };
};
