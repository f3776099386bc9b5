// Splits an inline command into words, by the rules of Redis. The line is Latin-1, with one character for each byte, so only
// ASCII white space may separate words: JavaScript's `\s` and `trim` also match the byte A0, which is part of many UTF-8 letters.
import { NoCommand } from "./no-command.ts";

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", b: "\b", a: "\x07" };

const SPACE = /[ \t\n\v\f\r]*/y;
const UNQUOTED = /[^ \t\n\r"']*/y;
/** A quote may open in the middle of a word, but the word must end where it closes. */
const QUOTED = /(?:"((?:\\.|[^"\\])*)"|'((?:\\'|\\(?!')|[^'\\])*)')(?=[ \t\n\v\f\r]|$)/sy;

export const splitInlineCommand = (line: string): string[] => {
  const words: string[] = [];
  const matchAt = (pattern: RegExp, index: number): RegExpExecArray | null => {
    pattern.lastIndex = index;
    return pattern.exec(line);
  };
  const skipSpace = (index: number): number => index + matchAt(SPACE, index)![0].length;
  for (let index = skipSpace(0); index < line.length; index = skipSpace(index)) {
    let [word] = matchAt(UNQUOTED, index)!;
    index += word.length;
    if (line[index] === '"' || line[index] === "'") {
      const quoted = matchAt(QUOTED, index);
      if (quoted === null) throw new NoCommand("unbalanced quotes in request");
      const [whole, double, single] = quoted;
      word += single?.replaceAll("\\'", "'") ?? decodeEscapes(double);
      index += whole.length;
    }
    words.push(word);
  }
  return words;
};

const decodeEscapes = (text: string): string =>
  text.replace(/\\(?:x([0-9a-fA-F]{2})|(.))/gs, (_, code: string | undefined, letter: string) =>
    code === undefined
      ? (ESCAPES[letter] ?? letter)
      : String.fromCharCode(Number.parseInt(code, 16)),
  );
