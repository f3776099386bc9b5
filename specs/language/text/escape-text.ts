// Makes text from a user's file, spec or store safe to print in a terminal or a CI log.

const CONTROL_CHARACTER = /[\p{Cc}\u2028\u2029\p{Bidi_Control}]/gu;

/** The first character of what a CI runner would obey, such as `::error::` at the start of a line, or `##[error]` anywhere. */
const CI_COMMAND = /:(?<=^\s*:)(?=:[a-z-]+(?: .*)?::)|#(?=#(?:vso|teamcity)?\[)/gim;

const toUnicodeEscape = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;

const toEscape = (character: string): string =>
  character < " " ? JSON.stringify(character).slice(1, -1) : toUnicodeEscape(character);

/**
 * Escapes whatever could break the line, move the cursor, set colors, reverse the text's direction or command a CI runner.
 * The escapes are those of JSON, so a JSON text keeps its value.
 */
export const escapeControlCharacters = (text: string): string =>
  text.replace(CONTROL_CHARACTER, toEscape).replace(CI_COMMAND, toUnicodeEscape);

/** Escapes a message whose line breaks are meant, such as that of an error. Tabs, which indent quoted code, stay too. */
export const escapeLines = (text: string): string =>
  text
    .replaceAll("\r\n", "\n")
    .replace(CONTROL_CHARACTER, (character) => ("\n\t".includes(character) ? character : toEscape(character)))
    .replace(CI_COMMAND, toUnicodeEscape);

// biome-ignore lint/suspicious/noControlCharactersInRegex: matching them is the purpose.
const COLOR_CODE = /\u001b\[[\d;]*m/g;

/** Assertion libraries color their messages. Escaped, those codes would make a message hard to read. */
export const removeColors = (message: string): string => String(message).replace(COLOR_CODE, "");

/** Escapes all that a test runner prints of an error: its message, its stack and its causes. Returns the same error. */
export const escapeError = <E>(error: E): E => {
  // A set visits what is added to it during the loop, and ends a cycle of causes.
  const chain = new Set<unknown>([error]);
  for (const link of chain) {
    if (typeof link !== "object" || link === null) continue;
    for (const key of ["stack", "message"]) {
      const text = Reflect.get(link, key);
      if (typeof text === "string") Reflect.set(link, key, escapeLines(removeColors(text)));
    }
    chain.add(Reflect.get(link, "cause"));
  }
  return error;
};
