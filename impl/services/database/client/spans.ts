// Computes the ends of key spans. Keys are compared by UTF-16 unit.

/** Returns the first string after all strings with this prefix, or null if there is none. */
export const getPrefixEnd = (prefix: string): string | null => {
  const letters = [...prefix];
  for (let last = letters.pop(); last !== undefined; last = letters.pop()) {
    const next = nextCharacter(last);
    if (next !== null) return letters.join("") + next;
  }
  return null;
};

/** In UTF-16 order, characters beyond U+FFFF (surrogate pairs) come between U+D7FF and U+E000. */
const nextCharacter = (letter: string): string | null => {
  const code = letter.codePointAt(0) as number;
  if (code === 0xd7ff) return "\u{10000}";
  if (code === 0x10ffff) return "\ue000";
  return code === 0xffff ? null : String.fromCodePoint(code + 1);
};

/** Returns the earlier of two span ends, where null means that the span has no end. */
export const earlierEnd = (one: string | null, other: string | null): string | null =>
  one === null || (other !== null && other < one) ? other : one;
