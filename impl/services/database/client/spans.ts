/** The first text that comes after all those which begin with the prefix; null if there is none. Texts are compared by UTF-16 unit. */
export const getPrefixEnd = (prefix: string): string | null => {
  const letters = [...prefix];
  for (let last = letters.pop(); last !== undefined; last = letters.pop()) {
    const next = nextCharacter(last);
    if (next !== null) return letters.join("") + next;
  }
  return null;
};

/** Letters beyond U+FFFF are written as two units, which come before U+E000. */
const nextCharacter = (letter: string): string | null => {
  const code = letter.codePointAt(0) as number;
  if (code === 0xd7ff) return "\u{10000}";
  if (code === 0x10ffff) return "\ue000";
  return code === 0xffff ? null : String.fromCodePoint(code + 1);
};

/** Returns the earlier of two span ends, where null means that the span has no end. */
export const earlierEnd = (one: string | null, other: string | null): string | null =>
  one === null || (other !== null && other < one) ? other : one;
