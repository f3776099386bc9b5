// Makes text from users' files safe to print.

/** Escapes characters that could control the terminal, break the line or reverse its direction. */
export const printable = (text: string): string =>
  text.replace(
    /[\p{Cc}\u2028\u2029\p{Bidi_Control}]/gu,
    (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );

/** The beginning of a text, on one line, for an error message. */
export const abbreviate = (text: string): string => {
  const start = text
    .slice(0, 200)
    .trim()
    .replace(/\s*\n\s*/g, " ");
  return printable(start.length > 60 ? `${start.slice(0, 57)}...` : start);
};
